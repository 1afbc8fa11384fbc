/** Carries decisions over from the ledger that a restore replaces. Start reading at `carry-over.ts`. */
export { carryOverDecisions, type CarryOverReport } from './carry-over.js'
export { findRunningInstances, listUndrainedInstances, readLatestRuns } from './instances.js'
export { describeReplacedLedgers, movedDataInfix, noteReplacedLedger } from './replaced-ledgers.js'
