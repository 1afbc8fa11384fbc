/** Loaded on demand, because few deployments use OIDC and its dependencies are slow to load. */
export const loadOidc = () => import('./oidc.js')
