import { promisify } from 'node:util'
import { gunzip, inflate, inflateRaw } from 'node:zlib'
import { maxBodyBytes, Problem } from '#platform'

type Decompress = (body: Buffer, options: { maxOutputLength: number }) => Promise<Buffer>

const decompressGzip: Decompress = promisify(gunzip)
const decompressZlib: Decompress = promisify(inflate)
const decompressRawDeflate: Decompress = promisify(inflateRaw)

/** Detects the zlib header. `Content-Encoding: deflate` requires this header, but some senders omit it (RFC 9110, section 8.4.1.2). */
const hasZlibHeader = (body: Buffer): boolean => body.length > 1 && (body[0]! & 15) === 8 && body.readUInt16BE(0) % 31 === 0

const decompressors = new Map<string, Decompress>([
  ['', async (body) => body],
  ['identity', async (body) => body],
  ['gzip', decompressGzip],
  ['x-gzip', decompressGzip],
  ['deflate', (body, options) => (hasZlibHeader(body) ? decompressZlib : decompressRawDeflate)(body, options)],
])

/**
 * Decompresses a callback body according to its `Content-Encoding`.
 * @throws Problem 413 if the result exceeds 256 KiB, 415 for an encoding other than gzip or deflate, and 400 for corrupt data.
 */
export const decompressBody = async (body: Buffer, contentEncoding = ''): Promise<Buffer> => {
  const decompress = decompressors.get(contentEncoding.trim().toLowerCase())
  if (!decompress) {
    throw new Problem({
      type: 'unsupported-media-type',
      detail: 'Unsupported Content-Encoding. Use gzip or deflate, or send the body uncompressed.',
      headers: { 'Accept-Encoding': 'gzip, deflate' },
    })
  }
  try {
    return await decompress(body, { maxOutputLength: maxBodyBytes })
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ERR_BUFFER_TOO_LARGE') {
      throw new Problem({ type: 'payload-too-large', detail: 'The decompressed body is larger than 256 KiB.' })
    }
    throw new Problem({
      type: 'invalid-request',
      detail: 'The body cannot be decompressed. It is truncated or does not match its Content-Encoding.',
    })
  }
}
