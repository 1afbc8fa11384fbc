import { join } from 'node:path'
import { KeyedMutex } from '#async'
import { reconcileRoom } from '#ledger'
import { createLiveEngine, problemForVendorCode, type VendorFailure } from '#live-engine'
import { loadSettings, type Environment } from '#platform/settings'
import { UserError } from '../run-command.js'
import type { ServiceFailure, ServiceClient } from '../service-client.js'
import { openLocalLedger } from '../stores.js'

/** `unclear`: another attempt may bring an answer; `hopeless`: no room will have one. */
interface Failed {
  readonly outcome: 'failed' | 'unclear' | 'hopeless'
  readonly reason: string
  readonly retryAfterMs?: number | undefined
}

export type AdoptionResult = { readonly outcome: 'adopted' | 'known' | 'absent' } | Failed

export type RoomListResult = { readonly roomIds: readonly string[]; readonly next: string } | Failed

export interface Adopter {
  adopt(roomId: string): Promise<AdoptionResult>
  /** @param next empty for the first page, and after the last */
  list(next: string): Promise<RoomListResult>
  close(): Promise<void>
}

/** Adopts rooms into the ledger that the settings name. @throws Refused, SettingsError */
export const createLocalAdopter = async (env: Environment): Promise<Adopter> => {
  if (!env['LIVE_BASE_URL']) {
    throw new UserError(
      'LIVE_BASE_URL is not set: name the vendor. The sandbox of `npm start` is known to the service alone: let that do it, with\n' +
        `  --service http://127.0.0.1:${env['PORT'] || 3000} --key-file ${join(env['DATA_DIR'] || 'data', 'sandbox-api-key')}`,
    )
  }
  const settings = loadSettings(env)
  const { store, ledger, now } = await openLocalLedger(settings, 'can adopt them: name it with --service URL and --key-file FILE.')
  const live = createLiveEngine(settings.live)
  const parts = { live, now, ledger, roomMutex: new KeyedMutex() }
  return {
    adopt: async (roomId) => {
      const result = await reconcileRoom(parts, roomId)
      if (result.outcome !== 'checked') {
        return failedHere(result.failure)
      }
      return { outcome: !result.exists ? 'absent' : result.adopted ? 'adopted' : 'known' }
    },
    list: async (next) => {
      const page = await live.getRoomList({ next, count: 20 })
      return page.outcome === 'ok' ? { roomIds: page.rooms.map(({ roomId }) => roomId), next: page.next } : failedHere(page)
    },
    close: async () => {
      await live.close()
      await store.close()
    },
  }
}

const failedHere = (failure: VendorFailure): Failed => {
  const { errorCode, errorInfo = '' } = failure.vendor ?? {}
  const cause = 'cause' in failure ? ` (${failure.cause})` : ''
  const retryAfterMs = 'retryAfterMs' in failure ? failure.retryAfterMs : undefined
  if (!errorCode) {
    return { outcome: 'unclear', reason: `the vendor gave no clear answer${cause}`, retryAfterMs }
  }
  const { type } = problemForVendorCode(errorCode)
  const outcome = type === 'vendor-configuration' ? 'hopeless' : failure.outcome === 'refused' ? 'failed' : 'unclear'
  return { outcome, reason: `the vendor says ${errorCode} ${errorInfo}` }
}

/** Milliseconds of one call: the service itself waits for the vendor, and for its turn. */
const timeoutMs = 120_000

export const createRemoteAdopter = ({ call }: ServiceClient): Adopter => ({
  adopt: async (roomId) => {
    const request = { method: 'POST', signal: AbortSignal.timeout(timeoutMs) }
    const answer = await call(`/v1/rooms/${encodeURIComponent(roomId)}/reconcile`, request)
    if (!(answer instanceof Response)) {
      return answer.status === 404 ? { outcome: 'absent' } : failedThere(answer)
    }
    const { reconciliation } = (await answer.json()) as { reconciliation: { outcome: string; exists: boolean } }
    return { outcome: !reconciliation.exists ? 'absent' : reconciliation.outcome === 'adopted' ? 'adopted' : 'known' }
  },
  list: async (next) => {
    const query = next === '' ? '' : `?cursor=${encodeURIComponent(next)}`
    const answer = await call(`/v1/vendor/rooms${query}`, { signal: AbortSignal.timeout(timeoutMs) })
    if (!(answer instanceof Response)) {
      return failedThere(answer)
    }
    const { items, nextCursor } = (await answer.json()) as { items: { roomId: string }[]; nextCursor: string | null }
    return { roomIds: items.map(({ roomId }) => roomId), next: nextCursor ?? '' }
  },
  close: async () => undefined,
})

const failedThere = ({ status, type, why, retryAfterMs }: ServiceFailure): Failed => {
  const isHopeless = type === '/problems/vendor-configuration' || status === 401 || status === 403
  return { outcome: isHopeless ? 'hopeless' : retryAfterMs === undefined ? 'failed' : 'unclear', reason: why, retryAfterMs }
}
