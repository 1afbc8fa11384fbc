/** Records who is on air. Start with `on-air-recorder.ts`. The rest of the ledger reaches this feature only through `extensions.ts`. */
export { OnAirRecorder } from './on-air-recorder.js'
export { OnAirStreamStore } from './on-air-streams.js'
export { SeatReconciler } from './seat-reconciler.js'
