/** A read model is stuck after this many failures in a row. With their backoff, that takes about a second. */
const maxFailures = 3
/** How long a read model may ignore new events without failing. A large batch or a compaction can take many seconds. */
const maxIdleMs = 30_000

/** Decides whether a read model has stopped making progress. */
export class StallDetector {
  /** The read model's position, and the end of the log when that position was last compared with it. */
  private sample: { readonly position: bigint; readonly head: bigint; readonly at: number } | undefined
  private readonly now: () => number

  constructor(now: () => number = () => performance.now()) {
    this.now = now
  }

  /** @param readHead returns the end of the log. It is called only while the read model's position does not change. */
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
