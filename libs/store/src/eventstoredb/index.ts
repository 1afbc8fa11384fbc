/** The EventStoreDB adapter for the event store and the projections. Start reading at `open.ts`. */
export { isHostUnresolved, isServerStarting } from './client/client-errors.js'
export { InvalidConnectionStringError } from './client/connection.js'
export { openEsdbStoreWithoutProjections, openEventStoreDb, type EsdbEventStoreOptions } from './open.js'
