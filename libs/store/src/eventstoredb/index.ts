export { InvalidConnectionString } from './connection.js'
export { openEsdbEventStore, openEventStoreDb, type EsdbEventStoreOptions } from './open.js'
export { ProjectionRequestRejected } from './projections/errors.js'
