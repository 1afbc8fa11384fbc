import { existsSync } from 'node:fs'
import { dirname } from 'node:path'
import { UnusableStoreFile, type StoreFileErrorReason } from '#store/sqlite'
import { readLedgerIdentity } from '#ledger'
import { getLocalUrl, validateLedgerApp, checkFileAccess, checkDirectoryWritable, type Settings } from '#platform/settings'
import type { Projections, ProjectionStatus } from '#store/projections'
import { findOtherLedger, openStore } from '#ledger/open'
import { checkSigning } from './check-signing.js'
import { fixFinding, okFinding, skipFinding, type DoctorFinding } from './finding.js'

type Place = Pick<Settings, 'dataDir' | 'eventStore' | 'host' | 'port' | 'audit' | 'ledgerOrigin' | 'live' | 'sandbox'>

/** Opens the store as the service would, and writes nothing of its own. */
export const checkEventStore = async (settings: Place): Promise<readonly DoctorFinding[]> => {
  const { eventStore } = settings
  const path = eventStore.kind === 'sqlite' ? eventStore.path : undefined
  if (path !== undefined) {
    const locked = checkDirectoryWritable(dirname(path)) ?? checkFileAccess(path)
    if (locked !== undefined) {
      return [fixFinding('store', `EVENT_STORE_URL: ${locked}`)]
    }
    // Opening a file that is not there would make it; one that was there has left another beside it.
    if (!existsSync(path) && !existsSync(`${path}-head`)) {
      const other = await findOtherLedger(settings)
      if (other) {
        return [fixFinding('store', `${other.variable} ${other.message}`)]
      }
      return [okFinding('store', `there is no ${path} yet; the service makes it when it first starts`)]
    }
  }
  try {
    const { store, projections } = await openStore(eventStore)
    try {
      const head = await store.head()
      const begun = await readLedgerIdentity(store)
      const problem = begun && validateLedgerApp(begun, settings)
      return [
        okFinding(
          'store',
          `${path ?? 'EventStoreDB'} opens and can be written; ${head < 0n ? 'it is empty' : `its last position is ${head}`}`,
        ),
        ...(problem ? [fixFinding('store', `${problem.variable} ${problem.message}`)] : []),
        ...(path === undefined ? await checkProjections(projections()) : []),
        ...(await checkSigning(settings, store)),
      ]
    } finally {
      await store.close()
    }
  } catch (error) {
    const reason = error instanceof UnusableStoreFile ? error.reason : undefined
    if (reason === 'inUse') {
      return [await checkUser(path!, settings)]
    }
    const remedy = reason && remedies[reason]
    return [
      fixFinding('store', `EVENT_STORE_URL: ${(error as Error).message}${remedy === undefined ? '' : `: ${remedy}`}`),
      ...(path === undefined ? [skipFinding('projections', 'are checked when the store can be opened')] : []),
    ]
  }
}

/** Remedies for messages that do not name one. */
const remedies: Partial<Record<StoreFileErrorReason, string>> = {
  notADatabase: 'name another file, or restore a backup of it',
  notOurs: 'name another file',
  inaccessible: 'check the disk, and who owns the file',
}

/** A file that is in use is as it should be, if the service uses it. */
const checkUser = async (path: string, { host, port }: Place): Promise<DoctorFinding> => {
  const url = getLocalUrl(host, port)
  const answer = await fetch(`${url}/health/live`, { signal: AbortSignal.timeout(5_000) }).catch(() => undefined)
  return answer?.ok
    ? okFinding('store', `${path} is in use by the service that answers at ${url}; its state is at ${url}/health/ready`)
    : fixFinding(
        'store',
        `EVENT_STORE_URL: ${path} is in use by another process, and no service answers at ${url}: find and stop that process`,
      )
}

const checkProjections = async (projections: Projections): Promise<readonly DoctorFinding[]> => {
  try {
    return (await projections.status()).map(findingOf)
  } catch (error) {
    const { name, message } = error as Error
    // A refusal names the setting itself.
    return [fixFinding('projections', name === 'ProjectionRequestRejected' ? message : `EVENT_STORE_URL: ${message}`)]
  }
}

const findingOf = ({ name, status, stateReason }: ProjectionStatus): DoctorFinding => {
  if (status === 'Running') {
    return okFinding('projections', `${name} runs`)
  }
  if (/not deployed/.test(stateReason ?? '')) {
    return okFinding('projections', `${name} is deployed when the service first starts`)
  }
  const remedy = `room-ledger projections rebuild ${name}, once its cause is fixed`
  return fixFinding('projections', `${name} is ${status.toLowerCase()} (${stateReason ?? 'no reason is given'}): ${remedy}`)
}
