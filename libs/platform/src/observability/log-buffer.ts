const retryIntervalMs = 25
const lineFeed = 0x0a

/** Writes without waiting. Returns the number of bytes written, or throws a system error such as EAGAIN, ENOSPC, or EPIPE. */
export type ByteWriter = (bytes: Buffer) => number

/**
 * Writes log lines immediately while the destination accepts them. Otherwise, it buffers them up to a limit, retries on a timer, and
 * drops the lines that do not fit.
 */
export class LogBuffer {
  droppedLines = 0
  private readonly chunks: Buffer[] = []
  private bufferedBytes = 0
  private retryTimer: NodeJS.Timeout | undefined

  constructor(
    private readonly writeBytes: ByteWriter,
    private readonly maxBytes: number,
  ) {}

  write(chunk: Buffer): void {
    // The destination may have recovered since the last retry, which would make room for this chunk.
    const isCaughtUp = this.flush() === 'flushed'
    if (!isCaughtUp && this.bufferedBytes + chunk.length > this.maxBytes) {
      this.droppedLines += countLines(chunk)
      return
    }
    this.chunks.push(chunk)
    this.bufferedBytes += chunk.length
    if (isCaughtUp) {
      this.flush()
    }
  }

  /** Writes as much as the destination accepts. `busy` means that its reader is behind, and `failed` covers all other errors. */
  flush(): 'flushed' | 'busy' | 'failed' {
    try {
      while (this.chunks.length > 0) {
        const chunk = this.chunks[0]!
        const written = this.writeBytes(chunk)
        this.bufferedBytes -= written
        if (written < chunk.length) {
          // Keep the unwritten remainder after a partial write, so that lines are never truncated.
          this.chunks[0] = chunk.subarray(written)
          this.scheduleRetry()
          return 'busy'
        }
        this.chunks.shift()
      }
      return 'flushed'
    } catch (error) {
      this.scheduleRetry()
      return (error as NodeJS.ErrnoException).code === 'EAGAIN' ? 'busy' : 'failed'
    }
  }

  private scheduleRetry(): void {
    this.retryTimer ??= setTimeout(() => {
      this.retryTimer = undefined
      this.flush()
    }, retryIntervalMs).unref()
  }
}

const countLines = (chunk: Buffer): number => {
  let count = 0
  for (let index = chunk.indexOf(lineFeed); index !== -1; index = chunk.indexOf(lineFeed, index + 1)) {
    count += 1
  }
  return count
}
