import { setTimeout as sleep } from 'node:timers/promises'
import { type DoctorFinding, createNoteFinding, createOkFinding } from '../doctor/finding.js'
import { printError } from '../common/run-command.js'

const pollIntervalMs = 1_000

/**
 * Polls the service until it has received a callback from the vendor or the timeout expires.
 * @param acceptEarlier also accept a callback that arrived before this call
 */
export const waitForVendorCallback = async (publicUrl: string, timeoutMs: number, acceptEarlier: boolean): Promise<DoctorFinding> => {
  const startedAt = performance.now()
  let initialState = await fetchCallbackState(publicUrl)
  if (acceptEarlier && initialState?.lastReceivedAt) {
    return createOkFinding('vendor', `its most recent callback arrived at ${initialState.lastReceivedAt}`)
  }
  printError(
    'Waiting for the first callback. Change a room to trigger one, or press Ctrl-C to stop waiting (the configuration stays in place).',
  )
  for (let state = initialState; ; state = await fetchCallbackState(publicUrl)) {
    initialState ??= state
    if (initialState && state?.lastReceivedAt && isNew(state.lastReceivedAt, initialState)) {
      return createOkFinding('vendor', `its first callback arrived at ${state.lastReceivedAt}`)
    }
    if (performance.now() - startedAt >= timeoutMs) {
      return createNoteFinding('vendor', 'no callback has arrived yet: check GET /v1/callbacks later for received and rejected callbacks')
    }
    await sleep(pollIntervalMs)
  }
}

interface CallbackState {
  readonly lastReceivedAt: string | null
  /** The time of the response on the service's clock, which may differ from ours. Unix milliseconds, truncated to the second. */
  readonly serviceTime: number
}

/**
 * Returns true if a callback arrived after the given state was fetched. The callback must pass two checks:
 * - It is not older than `serviceTime`. This rules out an old callback that another instance reports.
 * - It is newer than `lastReceivedAt`. This rules out an earlier callback in the same second, because `serviceTime` has only one-second
 *   precision.
 */
const isNew = (receivedAt: string, { lastReceivedAt, serviceTime }: CallbackState): boolean =>
  receivedAt > (lastReceivedAt ?? '') && Date.parse(receivedAt) >= serviceTime

type HealthResponse = { readonly details?: { readonly callbacks?: Pick<CallbackState, 'lastReceivedAt'> } }

const fetchCallbackState = async (publicUrl: string): Promise<CallbackState | undefined> => {
  const response = await fetch(`${publicUrl}/health/ready`, { redirect: 'manual', signal: AbortSignal.timeout(5_000) }).catch(
    () => undefined,
  )
  const health = (await response?.json().catch(() => undefined)) as HealthResponse | undefined
  const serviceTime = Date.parse(response?.headers.get('date') ?? '')
  return health?.details?.callbacks && { lastReceivedAt: health.details.callbacks.lastReceivedAt, serviceTime }
}
