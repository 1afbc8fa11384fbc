import { createHash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { pipeline } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { createGunzip } from 'node:zlib'
import { transcodeToUtf8 } from '#audit/export/verify'
import { getErrorCode, UserError } from '../run-command.js'

/** Magic numbers of other compression formats, each with the command that unpacks it. */
const packed: readonly (readonly [beginning: string, command: string])[] = [
  ['425a68', 'bunzip2 -c'],
  ['fd377a58', 'xz -dc'],
  ['28b52ffd', 'zstd -dc'],
  ['504b0304', 'unzip -p'],
]

const beginningOf = async (file: string): Promise<string> => (await buffer(createReadStream(file, { start: 0, end: 3 }))).toString('hex')

/**
 * The text of a file in UTF-8, piece by piece: gzip is unpacked, and UTF-16 converted.
 * @param from bytes of that text to leave out
 */
export async function* readTextChunks(file: string, from = 0): AsyncGenerator<Buffer> {
  const beginning = await beginningOf(file)
  const isGzip = beginning.startsWith('1f8b')
  if (!isGzip && !/^(fffe|feff)/.test(beginning)) {
    yield* createReadStream(file, { start: from, highWaterMark: 256 * 1024 }) as AsyncIterable<Buffer>
    return
  }
  const stored = createReadStream(file)
  // A failure of either stream reaches the loop.
  const unpacked = isGzip ? pipeline(stored, createGunzip(), () => undefined) : stored
  let skip = from
  for await (const piece of transcodeToUtf8(unpacked)) {
    if (piece.length > skip) {
      yield Buffer.from(piece.subarray(skip))
    }
    skip = Math.max(0, skip - piece.length)
  }
}

/** Identifies a file by its text, and counts its bytes. @throws Refused when it cannot be read, or is packed in another way */
export const fingerprintFile = async (file: string): Promise<{ readonly identity: string; readonly bytes: number }> => {
  const digest = createHash('sha256')
  let bytes = 0
  try {
    const beginning = await beginningOf(file)
    const [, command] = packed.find(([magic]) => beginning.startsWith(magic)) ?? []
    if (command !== undefined) {
      throw new UserError(`${file} is compressed. Unpack it first: ${command} ${file} > ${file}.ndjson`)
    }
    for await (const piece of readTextChunks(file)) {
      bytes += piece.length
      digest.update(piece)
    }
  } catch (error) {
    if (error instanceof UserError) {
      throw error
    }
    const code = getErrorCode(error)
    const why = code === 'EISDIR' ? 'is a directory; name a file with callbacks' : `cannot be read (${code})`
    throw new UserError(`${file} ${why}`, { cause: error })
  }
  return { identity: digest.digest('hex'), bytes }
}
