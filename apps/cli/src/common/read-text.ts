import { createHash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { pipeline } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { createGunzip } from 'node:zlib'
import { getBOMEncoding } from '@exodus/bytes/encoding-browser.js'
import { transcodeToUtf8 } from '#audit/export/verify'
import { getErrorCode, UserError } from './run-command.js'

/** The magic numbers of unsupported compression formats, each with the command that decompresses it. */
const unsupportedFormats: readonly (readonly [magic: string, command: string])[] = [
  ['425a68', 'bunzip2 -c'],
  ['fd377a58', 'xz -dc'],
  ['28b52ffd', 'zstd -dc'],
  ['504b0304', 'unzip -p'],
]

const readFirstBytes = (file: string): Promise<Buffer> => buffer(createReadStream(file, { start: 0, end: 3 }))

const isGzip = (firstBytes: Buffer): boolean => firstBytes.toString('hex').startsWith('1f8b')

/** Streams a file's bytes. It decompresses gzip. */
export async function* readUncompressed(file: string): AsyncGenerator<Buffer> {
  const isCompressed = isGzip(await readFirstBytes(file))
  const fileStream = createReadStream(file)
  // `pipeline` passes an error from either stream on to the reader.
  yield* (isCompressed ? pipeline(fileStream, createGunzip(), () => undefined) : fileStream) as AsyncIterable<Buffer>
}

/**
 * Streams a file's text as UTF-8 chunks. It decompresses gzip and converts UTF-16.
 * @param from the number of bytes to skip in the resulting text
 */
export async function* readTextChunks(file: string, from = 0): AsyncGenerator<Buffer> {
  const firstBytes = await readFirstBytes(file)
  if (!isGzip(firstBytes) && !getBOMEncoding(firstBytes)?.startsWith('utf-16')) {
    yield* createReadStream(file, { start: from, highWaterMark: 256 * 1024 }) as AsyncIterable<Buffer>
    return
  }
  let bytesToSkip = from
  for await (const chunk of transcodeToUtf8(readUncompressed(file))) {
    if (chunk.length > bytesToSkip) {
      yield Buffer.from(chunk.subarray(bytesToSkip))
    }
    bytesToSkip = Math.max(0, bytesToSkip - chunk.length)
  }
}

/**
 * Returns the SHA-256 and the size in bytes of a file's decoded text.
 * @throws UserError if the file is unreadable or uses an unsupported compression format
 */
export const fingerprintFile = async (file: string): Promise<{ readonly identity: string; readonly bytes: number }> => {
  const digest = createHash('sha256')
  let bytes = 0
  try {
    const firstBytes = (await readFirstBytes(file)).toString('hex')
    const [, command] = unsupportedFormats.find(([magic]) => firstBytes.startsWith(magic)) ?? []
    if (command !== undefined) {
      throw new UserError(`${file} is compressed. Decompress it first: ${command} ${file} > ${file}.ndjson`)
    }
    for await (const chunk of readTextChunks(file)) {
      bytes += chunk.length
      digest.update(chunk)
    }
  } catch (error) {
    if (error instanceof UserError) {
      throw error
    }
    const code = getErrorCode(error)
    const problem = code === 'EISDIR' ? 'is a directory. Specify a file that contains callbacks.' : `cannot be read (${code})`
    throw new UserError(`${file} ${problem}`, { cause: error })
  }
  return { identity: digest.digest('hex'), bytes }
}
