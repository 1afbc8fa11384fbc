import { joinBytes } from '#audit/crypto'
import { formatVerifierMessage, type VerifierMessage, type VerifierMessageCode } from './messages.js'

/** A file on disk, in a browser's file field, or inside a ZIP file. */
export interface InputFile {
  readonly name: string
  /** In bytes. Undefined for a pipe, which can be read only once, and only from its start. */
  readonly size: number | undefined
  /** Reads from an offset to the end of the file, or until the caller stops. */
  read(start: number): AsyncIterable<Uint8Array>
}

/** Verification could not run. This says nothing about whether the export is genuine. */
export class CannotVerifyError extends Error {
  override readonly name = 'CannotVerifyError'
  readonly sentence: VerifierMessage

  constructor(code: VerifierMessageCode, values?: VerifierMessage['values']) {
    super(formatVerifierMessage({ code, values }))
    this.sentence = { code, values }
  }
}

/** Explains any error that kept verification from running. */
export const describeFailure = (error: unknown): VerifierMessage =>
  error instanceof CannotVerifyError ? error.sentence : { code: 'cannot-run', values: { why: String(error) } }

/** Yields the bytes from `start` up to `end`. */
export async function* sliceChunks(chunks: AsyncIterable<Uint8Array>, start: number, end = Infinity): AsyncGenerator<Uint8Array> {
  let offset = 0
  for await (const chunk of chunks) {
    if (offset + chunk.length > start) {
      yield chunk.subarray(Math.max(0, start - offset), end - offset)
    }
    offset += chunk.length
    if (offset >= end) {
      return
    }
  }
}

/** Returns fewer than `length` bytes if the file ends first. */
export const readBytes = async (file: InputFile, start: number, length: number): Promise<Uint8Array> => {
  const chunks: Uint8Array[] = []
  for await (const chunk of sliceChunks(file.read(start), 0, length)) {
    chunks.push(chunk)
  }
  return joinBytes(chunks)
}
