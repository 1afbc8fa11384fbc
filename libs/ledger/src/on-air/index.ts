/** Records who is on air. `callbacks/receive-callbacks.ts` uses these parts for seat and member callbacks. */
export { SeatReconciler } from './seat-reconciler.js'
