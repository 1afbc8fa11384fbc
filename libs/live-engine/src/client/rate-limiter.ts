import { TokenBucket } from 'limiter'

/** The result of waiting for a place: `late` = others went first for too long, `cut` = the client has stopped. */
export type PermitOutcome = 'go' | 'late' | 'cut'

/** A place in the queue of one vendor API; good for one call. */
export interface CallPermit {
  /** Waits until the call may be made. */
  readonly take: () => Promise<PermitOutcome>
  /** Gives the place back where no call was made; nothing after `take`. */
  readonly release: () => void
}

/** Says if a call may be made: `busy` = the queue of its API is full; `away` = the vendor cannot be reached. */
export type CallAdmission =
  | { readonly permit: CallPermit; readonly refused?: undefined }
  | { readonly permit?: undefined; readonly refused: 'busy' | 'away'; readonly retryAfterMs: number }

/**
 * Calls that leave at even intervals arrive unevenly. A second therefore counts as a little longer, so that the vendor never sees more
 * calls in a second than its limit.
 */
const secondMs = 1050
/** The burst after a rest is a twentieth of the limit. */
const burstShare = 20

/**
 * Lets so many calls through a second, evenly, never more of them within any second, and keeps the others in a queue that
 * is never longer than `maxWaitMs`. Time is taken from the monotonic clock.
 * @param cutOff once aborted, all waiting ends.
 */
export const createRateLimiter = (perSecond: number, maxWaitMs: number, cutOff: AbortSignal) => {
  const burst = Math.max(1, Math.floor(perSecond / burstShare))
  const bucket = new TokenBucket({ bucketSize: burst, tokensPerInterval: perSecond - burst + 1, interval: secondMs })
  bucket.content = burst
  const msPerCall = bucket.interval / bucket.tokensPerInterval
  const newLine = () => ({ waiting: new Set<(taken: PermitOutcome) => void>(), reserved: 0 })
  const [foreground, background] = [newLine(), newLine()]
  const sizeOf = ({ waiting, reserved }: typeof foreground): number => waiting.size + reserved
  let timer: NodeJS.Timeout | undefined

  const serve = (): void => {
    clearTimeout(timer)
    timer = undefined
    for (const { waiting } of [foreground, background]) {
      for (const go of waiting) {
        if (!bucket.tryRemoveTokens(1)) {
          timer = setTimeout(serve, bucket.getWaitTime(1))
          return
        }
        waiting.delete(go)
        go('go')
      }
    }
  }
  cutOff.addEventListener('abort', () => {
    clearTimeout(timer)
    for (const { waiting } of [foreground, background]) {
      for (const go of waiting) {
        go('cut')
      }
      waiting.clear()
    }
  })
  const wait = ({ waiting }: typeof foreground, patienceMs?: number): Promise<PermitOutcome> =>
    new Promise((resolve) => {
      if (cutOff.aborted) {
        return resolve('cut')
      }
      const late = patienceMs === undefined ? undefined : setTimeout(() => waiting.delete(go) && resolve('late'), patienceMs)
      const go = (taken: PermitOutcome): void => {
        clearTimeout(late)
        resolve(taken)
      }
      waiting.add(go)
      if (!timer) {
        serve()
      }
    })

  return {
    /** @param inBackground lets all others go first, and gives up after the longest wait. */
    reserve: (inBackground: boolean): CallAdmission => {
      bucket.drip()
      const line = inBackground ? background : foreground
      const ahead = sizeOf(foreground) + (inBackground ? sizeOf(background) : 0)
      const waitMs = Math.max(0, (ahead + 1 - bucket.content) * msPerCall)
      if (waitMs > maxWaitMs) {
        return { refused: 'busy', retryAfterMs: waitMs }
      }
      let held = true
      const release = (): void => {
        if (held) {
          line.reserved -= 1
        }
        held = false
      }
      const take = (): Promise<PermitOutcome> => {
        release()
        return wait(line, inBackground ? maxWaitMs : undefined)
      }
      line.reserved += 1
      return { permit: { take, release } }
    },
    waiting: () => foreground.waiting.size + background.waiting.size,
  }
}
