import {
  readExportLines,
  createTrustedKeyLookup,
  describeOtherFormat,
  describeVerdict,
  parseRotationStatements,
  verifyExport,
  type VerifierMessage,
  type TrustedKeyLookup,
} from '#audit/export/verify'
import type { FileVerdict, VerifyRequest } from './file-verdict.js'

/** The number of bytes read into memory at a time. */
const chunkSize = 1024 * 1024

type OnProgress = (bytesRead: number) => void

async function* readChunks(file: File, onProgress: OnProgress): AsyncGenerator<Uint8Array> {
  for (let from = 0; from < file.size; from += chunkSize) {
    yield new Uint8Array(await file.slice(from, from + chunkSize).arrayBuffer())
    onProgress(Math.min(from + chunkSize, file.size))
  }
}

const cannotVerify = (is: Exclude<FileVerdict['is'], 'verified' | 'not-verified'>, sentence: VerifierMessage): FileVerdict => ({
  is,
  sentences: [sentence],
})

const check = async ({ file, trusted }: VerifyRequest, onProgress: OnProgress): Promise<FileVerdict> => {
  const { keys, checkpoint, rotations, allowUnsealed } = trusted
  const statements = rotations === undefined ? [] : parseRotationStatements(rotations)
  if (!statements) {
    return cannotVerify('invalid-rotations', { code: 'invalid-rotations' })
  }
  const parsedKeys = keys.map((key) => createTrustedKeyLookup(key, statements))
  const trusts = parsedKeys.filter((key) => key.ok).map(({ trust }) => trust)
  const why = parsedKeys.find((key) => !key.ok)?.why ?? ''
  if (trusts.length === 0) {
    return cannotVerify('invalid-key', { code: 'invalid-key', values: { why } })
  }
  const trust: TrustedKeyLookup = (origin) => trusts.flatMap((keysOf) => keysOf(origin))
  const verdict = await verifyExport(readExportLines(readChunks(file, onProgress)), { trust, old: checkpoint, allowUnsealed })
  if (!verdict.isExport) {
    return cannotVerify('not-an-export', describeOtherFormat(file.name))
  }
  return { is: verdict.ok ? 'verified' : 'not-verified', verdict, sentences: describeVerdict(verdict) }
}

/** Verifies an export on the calling thread, using the same code as `room-ledger verify`. The file is read in chunks. */
export const verifyFileOnThisThread = (task: VerifyRequest, onProgress: OnProgress): Promise<FileVerdict> =>
  check(task, onProgress).catch((error: unknown) => {
    // The file was modified, moved, or deleted after the user selected it.
    if (error instanceof DOMException) {
      return cannotVerify('unreadable', { code: 'unreadable', values: { file: task.file.name } })
    }
    throw error
  })
