/** A read model is considered stuck after this many consecutive failures. With retry backoff, they take about a second. */
const maxFailures = 3
/** How long a read model may make no progress while events are waiting. A large batch or a compaction can take many seconds. */
const maxIdleMs = 30_000

/** Decides whether a read model has stopped making progress. */
export class StallDetector {
  /** The most recent measurement: the read model's position, the position of the end of the log, and when they were measured. */
  private sample: { readonly position: bigint; readonly head: bigint; readonly at: number } | undefined
  private readonly now: () => number

  constructor(now: () => number = () => performance.now()) {
    this.now = now
  }

  /**
   * Returns true if the read model keeps failing, or has made no progress for too long while events are waiting.
   * @param readHead Returns the position of the end of the log. It is called only if the read model has not advanced.
   */
  async isStalled(
    { position, failures }: { readonly position: bigint; readonly failures: number },
    readHead: () => Promise<bigint>,
  ): Promise<boolean> {
    if (failures >= maxFailures) {
      return true
    }
    if (this.sample?.position !== position) {
      this.sample = { position, head: position, at: this.now() }
      return false
    }
    const { head, at } = this.sample
    if (this.now() - at < maxIdleMs) {
      return false
    }
    if (head > position) {
      return true
    }
    this.sample = { position, head: await readHead(), at: this.now() }
    return false
  }
}
