/** The EventStoreDB adapter for the event store and the projections. Start reading at `open.ts`. */
export { InvalidConnectionString } from './connection.js'
export { openEsdbEventStore, openEventStoreDb, type EsdbEventStoreOptions } from './open.js'
export { ProjectionRequestRejected } from './projections/errors.js'
