import { existsSync } from 'node:fs'
import { dirname } from 'node:path'
import { hangingProjectionRemedy, isProjectionStopping } from '#store'
import { findStoreWithStagedRestore, UnusableStoreFileError, type StoreFileErrorReason } from '#store/sqlite'
import { readLedgerIdentity } from '#ledger'
import { findVendorAppMismatch, checkFileAccess, checkDirectoryWritable, type Settings } from '#platform/settings'
import { findFaultedOutputStream, type Projections, type ProjectionStatus } from '#store/projections'
import { detectMisplacedLedger, detectOtherLedger, detectWrongPrefix, openStore } from '#ledger/open'
import { readLedgerFile } from '../common/stores.js'
import { checkCheckpoints, checkSigning, checkSinkOfNewLedger } from './check-signing.js'
import { checkErasedDataOnDisk } from './check-erased-data.js'
import { checkLostRecords } from './check-lost-records.js'
import { checkMetricNames } from './check-metric-names.js'
import { checkStreams } from './check-streams.js'
import { checkWebhooks } from './check-webhooks.js'
import { findServiceUrl } from './find-service.js'
import { createErrorFinding, createOkFinding, createSkippedFinding, type DoctorFinding } from './finding.js'

type StoreCheckSettings = Pick<
  Settings,
  'apiKeysFile' | 'dataDir' | 'eventStore' | 'host' | 'port' | 'audit' | 'ledgerOrigin' | 'live' | 'metricsScope' | 'sandbox'
>

const skippedProjections = createSkippedFinding('projections', 'not checked until the store can be opened')
/** The settings are meant for another ledger, so a remedy that fits them to this ledger's checkpoints would do harm. */
const skippedSigning = createSkippedFinding('signing', 'not checked until the settings and the ledger match')

/** Returns findings only if EventStoreDB cannot be opened. Each later check of the store would wait for the server again. */
export const checkStoreConnection = async ({ eventStore }: StoreCheckSettings): Promise<readonly DoctorFinding[]> => {
  if (eventStore.kind === 'sqlite') {
    return []
  }
  try {
    const { store } = await openStore(eventStore)
    await store.close()
    return []
  } catch (error) {
    return [createErrorFinding('store', `EVENT_STORE_URL: ${(error as Error).message}`), skippedProjections]
  }
}

/** Opens the store the way the service would, without writing any events. */
export const checkEventStore = async (settings: StoreCheckSettings): Promise<readonly DoctorFinding[]> => {
  const { eventStore } = settings
  const path = eventStore.kind === 'sqlite' ? eventStore.path : undefined
  if (path !== undefined) {
    const accessProblem = checkDirectoryWritable(dirname(path)) ?? checkFileAccess(path)
    if (accessProblem !== undefined) {
      return [createErrorFinding('store', `EVENT_STORE_URL: ${accessProblem}`)]
    }
    // Do not open a missing database file, because opening it would create it. The exception is when its companion `-head` file still
    // exists. That means the database was lost, so open the store and let it report the loss, unless a restore was moving it.
    if (!existsSync(path) && (!existsSync(`${path}-head`) || findStoreWithStagedRestore(path) !== undefined)) {
      const otherLedger = await detectMisplacedLedger(settings)
      if (otherLedger) {
        return [createErrorFinding('store', `${otherLedger.variable} ${otherLedger.message}`)]
      }
      return [
        createOkFinding('store', `${path} does not exist yet; the service creates it when it first starts`),
        ...(await checkSinkOfNewLedger(settings)),
      ]
    }
  }
  try {
    const opened = await openStore(eventStore)
    const { store, projections } = opened
    try {
      const head = await store.head()
      const identity = await readLedgerIdentity(store)
      const isNewOnServer = !identity && eventStore.kind === 'eventstoredb'
      const otherLedger = await detectOtherLedger(settings, store)
      const settingProblem = isNewOnServer
        ? await detectMisplacedLedger(settings)
        : ((await detectWrongPrefix(settings, store)) ?? (identity && findVendorAppMismatch(identity, settings)))
      const problem = settingProblem ?? otherLedger
      return [
        createOkFinding(
          'store',
          `${path ?? 'EventStoreDB'} is accessible and writable; ${head < 0n ? 'it is empty' : `its last position is ${head}`}`,
        ),
        ...(problem ? [createErrorFinding('store', `${problem.variable} ${problem.message}`)] : []),
        ...(path === undefined
          ? [...(await checkProjections(projections())), ...(await checkStreams(store)), ...(await checkErasedDataOnDisk(opened))]
          : []),
        ...(problem ? [skippedSigning] : await checkSigning(settings, store)),
        ...(await checkLostRecords(store)),
        ...(await checkWebhooks(settings, store)),
        ...(await checkMetricNames(settings, store)),
      ]
    } finally {
      await store.close()
    }
  } catch (error) {
    const reason = error instanceof UnusableStoreFileError ? error.reason : undefined
    if (reason === 'inUse') {
      const findings = await readLedgerFile(path!, async (log) => {
        const identity = await readLedgerIdentity(log)
        const mismatch = identity && findVendorAppMismatch(identity, settings)
        const signing = mismatch
          ? [createErrorFinding('store', `${mismatch.variable} ${mismatch.message}`), skippedSigning]
          : await checkCheckpoints(settings, log)
        return [...signing, ...(await checkWebhooks(settings, log)), ...(await checkMetricNames(settings, log))]
      })
      return [await checkLockHolder(path!, settings), ...findings]
    }
    const remedy = reason && remedies[reason]
    return [
      createErrorFinding('store', `EVENT_STORE_URL: ${(error as Error).message}${remedy === undefined ? '' : `: ${remedy}`}`),
      ...(path === undefined ? [skippedProjections] : []),
    ]
  }
}

/** Suggested fixes for errors whose own message does not say what to do. */
const remedies: Partial<Record<StoreFileErrorReason, string>> = {
  notADatabase: 'use another file, or restore this one from a backup',
  notOurs: 'use another file',
  inaccessible: 'check the disk and the owner of the file',
}

/** Checks whether the running service is the process that has locked the database file. If so, the lock is not a problem. */
const checkLockHolder = async (path: string, settings: StoreCheckSettings): Promise<DoctorFinding> => {
  const url = findServiceUrl(settings)
  const response = await fetch(`${url}/health/live`, { redirect: 'manual', signal: AbortSignal.timeout(5_000) }).catch(() => undefined)
  return response?.ok && !response.headers.get('content-type')?.startsWith('text/html')
    ? createOkFinding('store', `${path} is in use by the service at ${url}; see ${url}/health/ready for its status`)
    : createErrorFinding(
        'store',
        `EVENT_STORE_URL: ${path} is in use by another process, and no service responds at ${url}: find and stop that process. If the service runs in another container, run doctor there with docker compose exec`,
      )
}

const checkProjections = async (projections: Projections): Promise<readonly DoctorFinding[]> => {
  try {
    return (await projections.status()).map(toProjectionFinding)
  } catch (error) {
    const { name, message } = error as Error
    // The message of a `ProjectionRequestRejectedError` already names the setting, so it needs no prefix.
    return [createErrorFinding('projections', name === 'ProjectionRequestRejectedError' ? message : `EVENT_STORE_URL: ${message}`)]
  }
}

const toProjectionFinding = ({ name, status, stateReason, position }: ProjectionStatus): DoctorFinding => {
  if (status === 'Running') {
    return createOkFinding('projections', `${name} is running`)
  }
  if (/not deployed/.test(stateReason ?? '')) {
    return createOkFinding('projections', `${name} will be deployed when the service first starts`)
  }
  if (isProjectionStopping({ stateReason })) {
    return createErrorFinding(
      'projections',
      `${name} has not finished stopping (${stateReason}): if that lasts, ${hangingProjectionRemedy}`,
    )
  }
  const outputStream = findFaultedOutputStream({ status, stateReason })
  const firstStep = outputStream === undefined ? 'fix the cause' : `soft-delete ${outputStream}`
  const remedy = `${firstStep}, then run room-ledger projections rebuild ${name}. It stopped at position ${position} of $ce-room`
  return createErrorFinding('projections', `${name} is ${status.toLowerCase()} (${stateReason ?? 'no reason given'}): ${remedy}`)
}
