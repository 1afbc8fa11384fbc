export type { components, paths } from '#client'
