import { TokenBucket } from 'limiter'

/**
 * The result of waiting for the rate limiter: the call may be sent (`go`), the wait timed out (`late`), or the client is shutting down
 * (`cut`).
 */
export type PermitWaitResult = 'go' | 'late' | 'cut'

/** A reserved slot in the queue of one vendor API, valid for one call. */
export interface CallPermit {
  /** Waits until the call may be sent. */
  readonly take: () => Promise<PermitWaitResult>
  /** Releases the slot if no call was made. Does nothing after `take`. */
  readonly release: () => void
}

/**
 * A reserved rate limiter slot, or the reason that none is available: the queue is full (`busy`) or the vendor is unreachable (`away`).
 */
export type CallPermitResult =
  | { readonly permit: CallPermit; readonly refused?: undefined }
  | { readonly permit?: undefined; readonly refused: 'busy' | 'away'; readonly retryAfterMs: number }

/**
 * The length of the rate limit window. It is slightly longer than a second, because network jitter can make evenly spaced calls arrive
 * together and exceed the vendor's per-second limit.
 */
const windowMs = 1050
/** After an idle period, a burst of up to 1/20 of the limit is allowed. */
const burstDivisor = 20

/**
 * Creates a rate limiter that spaces calls evenly and allows at most `perSecond` calls in any one second. Excess calls are queued, or
 * rejected if they would have to wait longer than `maxWaitMs`. It uses the monotonic clock.
 * @param signal Aborting it ends all pending waits with the result `cut`.
 */
export const createRateLimiter = (perSecond: number, maxWaitMs: number, signal: AbortSignal) => {
  const burst = Math.max(1, Math.floor(perSecond / burstDivisor))
  const bucket = new TokenBucket({ bucketSize: burst, tokensPerInterval: perSecond - burst + 1, interval: windowMs })
  bucket.content = burst
  const msPerCall = bucket.interval / bucket.tokensPerInterval
  const createQueue = () => ({ waiting: new Set<(outcome: PermitWaitResult) => void>(), reserved: 0 })
  const [foreground, background] = [createQueue(), createQueue()]
  const getQueueSize = ({ waiting, reserved }: typeof foreground): number => waiting.size + reserved
  let timer: NodeJS.Timeout | undefined

  const drainQueues = (): void => {
    clearTimeout(timer)
    timer = undefined
    for (const { waiting } of [foreground, background]) {
      for (const settle of waiting) {
        if (!bucket.tryRemoveTokens(1)) {
          timer = setTimeout(drainQueues, bucket.getWaitTime(1))
          return
        }
        waiting.delete(settle)
        settle('go')
      }
    }
  }
  signal.addEventListener('abort', () => {
    clearTimeout(timer)
    for (const { waiting } of [foreground, background]) {
      for (const settle of waiting) {
        settle('cut')
      }
      waiting.clear()
    }
  })
  const wait = ({ waiting }: typeof foreground, timeoutMs?: number): Promise<PermitWaitResult> =>
    new Promise((resolve) => {
      if (signal.aborted) {
        return resolve('cut')
      }
      const timeout = timeoutMs === undefined ? undefined : setTimeout(() => waiting.delete(settle) && resolve('late'), timeoutMs)
      const settle = (outcome: PermitWaitResult): void => {
        clearTimeout(timeout)
        resolve(outcome)
      }
      waiting.add(settle)
      if (!timer) {
        drainQueues()
      }
    })

  return {
    /** @param inBackground If true, the call waits behind all foreground calls and times out after `maxWaitMs`. */
    reserve: (inBackground: boolean): CallPermitResult => {
      bucket.drip()
      const queue = inBackground ? background : foreground
      const callsAhead = getQueueSize(foreground) + (inBackground ? getQueueSize(background) : 0)
      const waitMs = Math.max(0, (callsAhead + 1 - bucket.content) * msPerCall)
      if (waitMs > maxWaitMs) {
        return { refused: 'busy', retryAfterMs: waitMs }
      }
      let isReserved = true
      const release = (): void => {
        if (isReserved) {
          queue.reserved -= 1
        }
        isReserved = false
      }
      const take = (): Promise<PermitWaitResult> => {
        release()
        return wait(queue, inBackground ? maxWaitMs : undefined)
      }
      queue.reserved += 1
      return { permit: { take, release } }
    },
    waiting: () => foreground.waiting.size + background.waiting.size,
  }
}
