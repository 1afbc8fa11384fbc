import { RecentSignatures, sufficientSignatureCount } from './recent-signatures.js'
import { signatureToleranceMs } from './wire/callback-sign.js'

/** The range in which the vendor's time minus ours lies, in milliseconds. It is positive if the vendor's clock is ahead. */
export interface ClockOffset {
  readonly earliestMs: number
  readonly latestMs: number
}

/** `Date` and `RequestTime` are rounded down to a whole second. */
const precisionMs = 1_000
/** A callback that takes longer than this looks like one from a clock that was set back. */
const maxCallbackDelayMs = 10_000
const maxSamples = 64
/** Some servers renew `Date` only once a second. */
const maxDateAgeMs = 1_000
/** A callback agrees with the system clock if it arrives within this time of the second that it was signed in. */
const agreementToleranceMs = 500
/** Callbacks cannot refute an offset up to this size, because rounding and their delay would hide it. */
const maxHiddenOffsetMs = precisionMs + agreementToleranceMs

/**
 * Estimates the vendor's time from the `Date` of its responses, or else from the `RequestTime` of its signed callbacks. The estimate runs
 * on the monotonic clock, so it stays right when the system clock is corrected.
 *
 * `Date` can come from a front end with a clock of its own, so the system clock and the callbacks together outvote it.
 */
export class VendorClock {
  readonly #responses = new OffsetEstimate()
  readonly #callbacks = new OffsetEstimate()
  readonly #signatures = new RecentSignatures()
  /** The correctly signed callbacks that were rejected since the last accepted one. */
  readonly #rejections = new RecentSignatures()
  readonly #localNow: () => number
  #lastSignedAt = NaN

  /** @param localNow The clock that offsets refer to, in Unix milliseconds. It can be ahead of a system clock that was set back. */
  constructor(localNow: () => number = Date.now) {
    this.#localNow = localNow
  }

  /**
   * Call this as soon as a response has arrived.
   * @param date Its `Date` in Unix milliseconds.
   * @param sentAt The value of `performance.now()` when the request was sent.
   */
  noteResponse(date: number, sentAt: number): void {
    this.#responses.add({ earliestMs: date - performance.now(), latestMs: date + precisionMs - sentAt })
  }

  /** @param signedAt The `RequestTime` of a verified callback that has just arrived, in Unix milliseconds. */
  noteCallback(signedAt: number): void {
    this.#signatures.add(signedAt)
    this.#rejections.clear()
    // The first callback of each second says the most, so the others cost nothing.
    if (signedAt !== this.#lastSignedAt && this.#responses.sampleCount === 0) {
      this.#lastSignedAt = signedAt
      const earliestMs = signedAt - performance.now()
      this.#callbacks.add({ earliestMs, latestMs: earliestMs + precisionMs + maxCallbackDelayMs })
    }
  }

  /**
   * Notes a correctly signed callback that was rejected. It moves no estimate, because it may be a replay.
   * @param signedAt Its `RequestTime`, in Unix milliseconds.
   */
  noteRejectedCallback(signedAt: number): void {
    this.#rejections.add(signedAt)
  }

  /** Returns the offset from the local clock. The system clock counts as right unless the vendor's times rule that out. */
  getOffset(): ClockOffset {
    const localLeadMs = Math.max(0, this.#localNow() - Date.now())
    const { earliestMs, latestMs } = this.#getSystemOffset()
    return { earliestMs: earliestMs - localLeadMs, latestMs: this.#allowForCachedDate(latestMs) - localLeadMs }
  }

  /** Returns the earliest time that the vendor's clock can show now, in Unix milliseconds. */
  now(): number {
    return Date.now() + this.#getSystemOffset().earliestMs
  }

  /** Returns how far the system clock is at least ahead of the vendor's, or behind it if negative. One time alone proves nothing. */
  getSystemLeadMs(): number {
    const { earliestMs, latestMs } = this.#getSystemOffset()
    return this.#getSource().sampleCount < 2 || latestMs === 0 ? 0 : -(earliestMs > 0 ? earliestMs : latestMs)
  }

  /** True if recent callbacks agree with the system clock, so that a `Date` that differs is wrong. */
  isSystemClockConfirmed(): boolean {
    const offsetsMs = this.#signatures.listOffsetsMs()
    // A delay can explain an early signature, but not one from the future.
    if (offsetsMs.length === 0 || offsetsMs.some((offsetMs) => offsetMs > agreementToleranceMs) || this.#doRejectionsDisagree()) {
      return false
    }
    const agreeingCount = offsetsMs.filter((offsetMs) => offsetMs > -maxHiddenOffsetMs).length
    const { latestMs } = this.#estimateSystemOffset()
    const doNewestAgreeWithDate =
      latestMs < -maxHiddenOffsetMs && offsetsMs.slice(-2).every((offsetMs) => offsetMs <= latestMs + agreementToleranceMs)
    return agreeingCount >= Math.min(sufficientSignatureCount, offsetsMs.length) && !doNewestAgreeWithDate
  }

  /**
   * True if a callback was rejected for its time. No callback is accepted while the clocks are that far apart, so the accepted ones would
   * otherwise go on confirming a clock that has since gone wrong.
   */
  #doRejectionsDisagree(): boolean {
    const date = this.#estimateSystemOffset()
    const matchesDate = (offsetMs: number): boolean =>
      offsetMs >= date.earliestMs - precisionMs - maxCallbackDelayMs && offsetMs <= date.latestMs + maxDateAgeMs
    // An old signature may be a replay, which must not give the vote to a wrong `Date`.
    const isCredible = (offsetMs: number): boolean => offsetMs > 0 || !this.#isDateOff(date) || matchesDate(offsetMs)
    return this.#rejections.listOffsetsMs().some((offsetMs) => Math.abs(offsetMs) > signatureToleranceMs && isCredible(offsetMs))
  }

  #isDateOff({ earliestMs, latestMs }: ClockOffset): boolean {
    return this.#responses.sampleCount > 0 && (earliestMs > maxHiddenOffsetMs || latestMs < -maxHiddenOffsetMs)
  }

  /** A cached `Date` looks like a clock that is slightly behind. Raises the upper bound if the system clock or a callback suggests one. */
  #allowForCachedDate(latestMs: number): number {
    if (latestMs === 0 || this.#responses.sampleCount === 0) {
      return latestMs
    }
    const limitMs = latestMs + maxDateAgeMs
    const assumedMs = latestMs < 0 && limitMs >= 0 ? 0 : latestMs
    const isRefuted = this.#signatures.listOffsetsMs().some((offsetMs) => offsetMs > assumedMs && offsetMs <= limitMs)
    return isRefuted ? limitMs : assumedMs
  }

  #getSource(): OffsetEstimate {
    return this.#responses.sampleCount > 0 ? this.#responses : this.#callbacks
  }

  #getSystemOffset(): ClockOffset {
    const offset = this.#estimateSystemOffset()
    return this.#isDateOff(offset) && this.isSystemClockConfirmed() ? noOffset : offset
  }

  #estimateSystemOffset(): ClockOffset {
    const source = this.#getSource()
    const { range } = source
    if (range === undefined) {
      return noOffset
    }
    const startedAt = readMonotonicOrigin()
    // Both clocks are read to the millisecond.
    const earliestMs = Math.floor(range.earliestMs - startedAt) - 1
    // Callbacks give no useful upper bound, so the fastest of them counts as instant.
    const latestMs = source === this.#callbacks ? earliestMs + precisionMs : Math.ceil(range.latestMs - startedAt) + 1
    return earliestMs <= 0 && latestMs >= 0 ? noOffset : { earliestMs, latestMs }
  }
}

const maxUnreportedLeadMs = 5_000

/** Completes the sentence "The clock …" with what is wrong and what to do. Returns undefined if the offset is small. */
export const describeClockLead = (leadMs: number): string | undefined => {
  if (Math.abs(leadMs) <= maxUnreportedLeadMs) {
    return undefined
  }
  const offset = `${Math.round(Math.abs(leadMs) / 1000)} s ${leadMs > 0 ? 'ahead of' : 'behind'}`
  return `is ${offset} the vendor's clock: synchronize it with NTP. Callbacks are rejected from 60 s`
}

const noOffset: ClockOffset = { earliestMs: 0, latestMs: 0 }

/** Returns the system clock's time at which the monotonic clock was 0. */
const readMonotonicOrigin = (): number => Date.now() - performance.now()

/** Narrows the vendor's time minus `performance.now()` with each sample. It takes two samples to move an existing estimate. */
class OffsetEstimate {
  #range: ClockOffset | undefined
  #samples: ClockOffset[] = []
  #monotonicOrigin = 0

  get range(): ClockOffset | undefined {
    return this.#mayHaveSlept() ? undefined : this.#range
  }

  get sampleCount(): number {
    return this.#samples.length === 0 || this.#mayHaveSlept() ? 0 : this.#samples.length
  }

  /** The monotonic clock misses the time in which the machine sleeps, so the system clock then seems to jump forward. */
  #mayHaveSlept(): boolean {
    return readMonotonicOrigin() - this.#monotonicOrigin > signatureToleranceMs
  }

  add(sample: ClockOffset): void {
    const monotonicOrigin = readMonotonicOrigin()
    const hasClockJumped = Math.abs(monotonicOrigin - this.#monotonicOrigin) > precisionMs
    const isPlausible = ({ earliestMs }: ClockOffset): boolean => Math.abs(earliestMs - monotonicOrigin) <= signatureToleranceMs
    const wasFirstWrong = this.#samples.length === 1 && !isPlausible(this.#samples[0]!) && isPlausible(sample)
    if (hasClockJumped || wasFirstWrong) {
      this.#samples = []
      this.#range = undefined
    }
    this.#monotonicOrigin = monotonicOrigin

    const { earliestMs: previousMs } = this.#range ?? sample
    const samples = [...this.#samples, sample]
    const wasSetBack = samples.slice(-2).every(({ latestMs }) => latestMs < previousMs)
    this.#samples = samples.slice(wasSetBack ? -2 : -maxSamples)

    const [highest, secondHighest = highest] = this.#samples.map(({ earliestMs }) => earliestMs).toSorted((a, b) => b - a)
    const earliestMs = Math.min(highest!, Math.max(secondHighest!, previousMs))
    const upperBounds = this.#samples.map(({ latestMs }) => latestMs).filter((latestMs) => latestMs >= earliestMs)
    this.#range = { earliestMs, latestMs: Math.min(...upperBounds) }
  }
}
