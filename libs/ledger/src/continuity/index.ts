/**
 * Decides whether the log has lost events, and pauses everything irreversible if it has. Start reading at `continuity.ts`. It asks three
 * witnesses: the data directory, the connection to the server, and the signed checkpoints.
 */
export { createFullComparisonWitness, createSignerWitness } from './checkpoint-witnesses.js'
export { createConnectionWitness } from './connection-witness.js'
export { Continuity, isLoss, type Verdict } from './continuity.js'
export { createDataDirWitness } from './data-dir-witness.js'
export { lostWebhookChangeReason, pauseAfterLoss, resumeRetention } from './pause.js'
export type { Witness } from './witness.js'
