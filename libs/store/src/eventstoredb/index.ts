/** The EventStoreDB adapter for the event store and the projections. Start reading at `open.ts`. */
export { isHostUnresolved, isServerStarting } from './client-errors.js'
export { InvalidConnectionStringError } from './connection.js'
export { openEsdbStoreWithoutProjections, openEventStoreDb, type EsdbEventStoreOptions } from './open.js'
