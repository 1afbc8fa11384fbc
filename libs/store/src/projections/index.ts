/**
 * The room history and owner trail projections, and an engine that runs them in this process. Start reading at `definitions.ts`. The `.js`
 * files contain the projections themselves, in EventStoreDB's projection language.
 */
export { validateProjection } from './compile.js'
export { projectionDefinitions, type ProjectionDefinition } from './definitions.js'
export { createEmbeddedProjections } from './embedded.js'
export { withLocalFallback } from './local-fallback.js'
export { findFaultedOutputStream, isProjectionSetupError } from './faults.js'
export type * from './projections.js'
