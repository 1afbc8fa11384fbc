export { validateProjection } from './compile.js'
export { projectionDefinitions, type ProjectionDefinition } from './definitions.js'
export { createEmbeddedProjections } from './embedded.js'
export type * from './projections.js'
