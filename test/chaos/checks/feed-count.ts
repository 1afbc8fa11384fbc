/** A byte sequence that appears exactly once in each event and nowhere else. */
const eventMarker = Buffer.from('\ndata:')

export interface CountOptions {
  readonly onHead: (status: number) => void
  /** Receives the decoded body, for callers that need to inspect it. */
  readonly onText?: (text: string) => void
}

/**
 * Counts the events in an HTTP response, chunked (RFC 9112, section 7.1) or not, without parsing them. Otherwise, the cost of
 * running a thousand subscribers in one process would dominate the measurement.
 * @returns a function that takes the next bytes from the socket and returns the number of events whose data starts in them
 */
export const countEvents = ({ onHead, onText }: CountOptions): ((bytes: Buffer) => number) => {
  const decoder = new TextDecoder()
  let head = ''
  let isInBody = false
  /** The bytes remaining in the current chunk, including its trailing CRLF. */
  let remainingBytes = 0
  let sizeLine = ''
  let tail = Buffer.alloc(0)

  const countInBody = (body: Buffer): number => {
    onText?.(decoder.decode(body, { stream: true }))
    const boundary = Buffer.concat([tail, body.subarray(0, eventMarker.length - 1)])
    let count = tail.length > 0 && boundary.includes(eventMarker) ? 1 : 0
    for (let offset = body.indexOf(eventMarker); offset >= 0; offset = body.indexOf(eventMarker, offset + eventMarker.length)) {
      count += 1
    }
    tail = Buffer.from(
      body.length >= eventMarker.length ? body.subarray(1 - eventMarker.length) : boundary.subarray(1 - eventMarker.length),
    )
    return count
  }

  const countInChunks = (bytes: Buffer): number => {
    let count = 0
    for (let offset = 0; offset < bytes.length;) {
      if (remainingBytes > 0) {
        const body = bytes.subarray(offset, offset + Math.min(remainingBytes, bytes.length - offset))
        // The chunk's trailing CRLF is not part of the body.
        count += countInBody(body.subarray(0, Math.max(0, Math.min(body.length, remainingBytes - 2))))
        remainingBytes -= body.length
        offset += body.length
        continue
      }
      const end = bytes.indexOf(10, offset)
      sizeLine += bytes.toString('latin1', offset, end < 0 ? bytes.length : end)
      if (end < 0) {
        return count
      }
      remainingBytes = Number.parseInt(sizeLine, 16) + 2
      sizeLine = ''
      offset = end + 1
    }
    return count
  }

  return (bytes) => {
    if (isInBody) {
      return countInChunks(bytes)
    }
    head += bytes.toString('latin1')
    const end = head.indexOf('\r\n\r\n')
    if (end < 0) {
      return 0
    }
    isInBody = true
    onHead(Number(head.split(' ')[1]))
    const rest = Buffer.from(head.slice(end + 4), 'latin1')
    if (!/^transfer-encoding: *chunked/im.test(head.slice(0, end))) {
      remainingBytes = Infinity
    }
    head = ''
    return countInChunks(rest)
  }
}
