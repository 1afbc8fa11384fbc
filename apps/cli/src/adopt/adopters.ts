import { join } from 'node:path'
import { KeyedMutex } from '#async'
import { getGraceMs, reconcileRoom } from '#ledger'
import { createLiveEngine, getProblemTypeForVendorCode, VendorClock, type VendorFailure } from '#live-engine'
import { loadSettings, type Environment } from '#platform/settings'
import { UserError } from '../common/run-command.js'
import type { ServiceFailure, ServiceClient } from '../common/service-client.js'
import { openLocalLedger } from '../common/stores.js'

/** A failure to add a room to the ledger. `failed` affects only this room, `transient` can be retried, and `fatal` affects all rooms. */
interface AdoptionFailure {
  readonly outcome: 'failed' | 'transient' | 'fatal'
  readonly reason: string
  readonly retryAfterMs?: number | undefined
}

export type AdoptionResult = { readonly outcome: 'adopted' | 'known' | 'absent' } | AdoptionFailure

export type RoomListResult = { readonly roomIds: readonly string[]; readonly next: string } | AdoptionFailure

export interface RoomAdopter {
  adopt(roomId: string): Promise<AdoptionResult>
  /**
   * Lists one page of the vendor's public rooms.
   * @param next the cursor from the previous page, or an empty string for the first page. The last page returns an empty cursor.
   */
  list(next: string): Promise<RoomListResult>
  close(): Promise<void>
}

/**
 * Creates a client that adds the vendor's existing rooms to the ledger. It opens the event store directly, without a running service.
 * @throws UserError, SettingsError
 */
export const createLocalAdopter = async (env: Environment): Promise<RoomAdopter> => {
  if (!env['LIVE_BASE_URL']) {
    throw new UserError(
      'LIVE_BASE_URL is not set. To adopt rooms from the sandbox that `npm start` runs, add these options to use the running service:\n' +
        `  --service http://127.0.0.1:${env['PORT'] || 3000} --key-file ${join(env['DATA_DIR'] || 'data', 'sandbox-api-key')}`,
    )
  }
  const settings = loadSettings(env)
  const { store, ledger, now } = await openLocalLedger(
    settings,
    'To adopt rooms through the running service, add --service URL and --key-file FILE.',
  )
  const vendorClock = new VendorClock()
  const live = createLiveEngine({ ...settings.live, vendorClock })
  const deps = { live, now, vendorClock, ledger, roomMutex: new KeyedMutex(), graceMs: getGraceMs(settings.confirmationTimeoutMs) }
  return {
    adopt: async (roomId) => {
      const result = await reconcileRoom(deps, roomId)
      if (result.outcome !== 'checked') {
        return fromVendorFailure(result.failure)
      }
      if (!result.exists) {
        return { outcome: 'absent' }
      }
      return { outcome: result.adopted ? 'adopted' : 'known' }
    },
    list: async (next) => {
      const page = await live.getRoomList({ next, count: 20 })
      return page.outcome === 'ok' ? { roomIds: page.rooms.map(({ roomId }) => roomId), next: page.next } : fromVendorFailure(page)
    },
    close: async () => {
      await live.close()
      await store.close()
    },
  }
}

const fromVendorFailure = (failure: VendorFailure): AdoptionFailure => {
  const { errorCode, errorInfo = '' } = failure.vendor ?? {}
  const cause = 'cause' in failure ? ` (${failure.cause})` : ''
  const retryAfterMs = 'retryAfterMs' in failure ? failure.retryAfterMs : undefined
  if (!errorCode) {
    return { outcome: 'transient', reason: `no usable response from the vendor${cause}`, retryAfterMs }
  }
  const { type } = getProblemTypeForVendorCode(errorCode)
  const reason = `the vendor returned error ${errorCode} ${errorInfo}`
  if (type === 'vendor-configuration') {
    return { outcome: 'fatal', reason }
  }
  return { outcome: failure.outcome === 'refused' ? 'failed' : 'transient', reason }
}

/** The timeout is long because the service itself has to wait for its rate limiter and for the vendor. */
const timeoutMs = 120_000

/** Creates a client that adds the vendor's existing rooms to the ledger through the API of a running service. */
export const createRemoteAdopter = ({ call }: ServiceClient): RoomAdopter => ({
  adopt: async (roomId) => {
    const request = { method: 'POST', signal: AbortSignal.timeout(timeoutMs) }
    const response = await call(`/v1/rooms/${encodeURIComponent(roomId)}/reconcile`, request)
    if (!(response instanceof Response)) {
      return response.status === 404 && response.type !== undefined ? { outcome: 'absent' } : fromServiceFailure(response)
    }
    const { reconciliation } = (await response.json()) as { reconciliation: { outcome: string; exists: boolean } }
    if (!reconciliation.exists) {
      return { outcome: 'absent' }
    }
    return { outcome: reconciliation.outcome === 'adopted' ? 'adopted' : 'known' }
  },
  list: async (next) => {
    const query = next === '' ? '' : `?cursor=${encodeURIComponent(next)}`
    const response = await call(`/v1/vendor/rooms${query}`, { signal: AbortSignal.timeout(timeoutMs) })
    if (!(response instanceof Response)) {
      return fromServiceFailure(response)
    }
    const { items, nextCursor } = (await response.json()) as { items: { roomId: string }[]; nextCursor: string | null }
    return { roomIds: items.map(({ roomId }) => roomId), next: nextCursor ?? '' }
  },
  close: async () => undefined,
})

const fromServiceFailure = ({ status, type, message: reason, retryAfterMs }: ServiceFailure): AdoptionFailure => {
  const isFatal = type === '/problems/vendor-configuration' || status === 401 || status === 403
  if (isFatal) {
    return { outcome: 'fatal', reason, retryAfterMs }
  }
  return { outcome: retryAfterMs === undefined ? 'failed' : 'transient', reason, retryAfterMs }
}
