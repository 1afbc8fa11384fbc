import { closeSync, openSync, readSync, type PathLike } from 'node:fs'

const bytesPerRead = 64 * 1024
/** Far more than any file of settings, keys, or certificates needs. */
const maxSmallFileMb = 16

/** Its `code` completes a message such as "The file cannot be read (…)", like that of a system error. */
export class FileTooLargeError extends Error {
  readonly code: string

  constructor(maxMb: number) {
    super(`The file is larger than the limit of ${maxMb} MB.`)
    this.code = `larger than the limit of ${maxMb} MB`
  }
}

/**
 * Like `readFileSync`, for a file that a user has named. It can be a pipe, whose size is not known beforehand.
 * @throws FileTooLargeError
 */
export const readSmallFile = (path: PathLike): Buffer => {
  // The standalone verifier has this code, and runs on versions of Node that lack `DisposableStack`.
  const descriptor = openSync(path, 'r')
  try {
    return readWithinLimit(descriptor)
  } finally {
    closeSync(descriptor)
  }
}

const readWithinLimit = (descriptor: number): Buffer => {
  const chunks: Buffer[] = []
  for (let size = 0; size <= maxSmallFileMb * 1_000_000;) {
    const chunk = Buffer.alloc(bytesPerRead)
    const length = readSync(descriptor, chunk)
    if (length === 0) {
      return Buffer.concat(chunks)
    }
    chunks.push(chunk.subarray(0, length))
    size += length
  }
  throw new FileTooLargeError(maxSmallFileMb)
}
