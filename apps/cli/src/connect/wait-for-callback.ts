import { setTimeout as sleep } from 'node:timers/promises'
import { type DoctorFinding, noteFinding, okFinding } from '../doctor/finding.js'
import { printError } from '../run-command.js'

const askEveryMs = 1_000

/**
 * Waits until the service has received a callback of the vendor's.
 * @param orEarlier one that came before will do too
 */
export const waitForVendorCallback = async (publicUrl: string, timeoutMs: number, orEarlier: boolean): Promise<DoctorFinding> => {
  const began = performance.now()
  let first = await readState(publicUrl)
  if (orEarlier && first?.lastReceivedAt) {
    return okFinding('vendor', `its newest callback has arrived at ${first.lastReceivedAt}`)
  }
  printError('Waiting for the first callback: change something in a room. Ctrl-C stops only the waiting.')
  for (let state = first; ; state = await readState(publicUrl)) {
    first ??= state
    if (first && state?.lastReceivedAt && isNew(state.lastReceivedAt, first)) {
      return okFinding('vendor', `its first callback has arrived, at ${state.lastReceivedAt}`)
    }
    if (performance.now() - began >= timeoutMs) {
      return noteFinding('vendor', 'none of its callbacks has been seen yet: GET /v1/callbacks shows the first, and what is refused')
    }
    await sleep(askEveryMs)
  }
}

interface State {
  readonly lastReceivedAt: string | null
  /** By the service's clock, since ours may differ. Unix milliseconds, cut to the second. */
  readonly askedAt: number
}

/** `askedAt` rules out the old callbacks of other instances. It is too coarse for one that came within the same second. */
const isNew = (receivedAt: string, { lastReceivedAt, askedAt }: State): boolean =>
  receivedAt > (lastReceivedAt ?? '') && Date.parse(receivedAt) >= askedAt

type Health = { readonly details?: { readonly callbacks?: Pick<State, 'lastReceivedAt'> } }

const readState = async (publicUrl: string): Promise<State | undefined> => {
  const answer = await fetch(`${publicUrl}/health/ready`, { signal: AbortSignal.timeout(5_000) }).catch(() => undefined)
  const health = (await answer?.json().catch(() => undefined)) as Health | undefined
  const askedAt = Date.parse(answer?.headers.get('date') ?? '')
  return health?.details?.callbacks && { lastReceivedAt: health.details.callbacks.lastReceivedAt, askedAt }
}
