const retryIntervalMs = 25
const lineFeed = 0x0a

/** Writes without waiting. Returns the number of bytes written, or throws a system error such as EAGAIN, ENOSPC, or EPIPE. */
export type ByteWriter = (bytes: Buffer) => number

/**
 * A non-blocking log writer. Lines are written immediately if the destination accepts them. Otherwise, they are buffered and retried on a
 * timer. Lines that do not fit in the buffer are dropped.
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

  /** Writes as much as the destination accepts. Returns `busy` if the destination cannot keep up, or `failed` for any other write error. */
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
    if (this.retryTimer) {
      return
    }
    this.retryTimer = setTimeout(() => {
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
