import { createConnectionWitness, createDataDirWitness, createFullComparisonWitness, type Witness } from '#ledger/continuity'
import type { Settings } from '#platform/settings'
import type { EventLog } from '#store'
import { logger } from './logger.js'

/** The service's three witnesses of lost events, for a command that opens the ledger itself. */
export const createLocalWitnesses = (
  log: EventLog,
  settings: Settings,
): Readonly<Record<'dataDir' | 'connection' | 'checkpoints', Witness>> => ({
  dataDir: createDataDirWitness(log, settings.dataDir),
  connection: createConnectionWitness(log, logger),
  checkpoints: createFullComparisonWitness(log, settings),
})
