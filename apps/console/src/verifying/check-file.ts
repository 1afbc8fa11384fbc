import {
  readExportLines,
  createTrustedKeyLookup,
  describeVerdict,
  parseRotationStatements,
  verifyExport,
  type VerifierMessage,
  type TrustedKeyLookup,
} from '#audit/export/verify'
import type { FileVerdict, Task } from './file-verdict.js'

/** Bytes that are in memory at a time. */
const pieceSize = 1024 * 1024

type OnProgress = (bytesRead: number) => void

async function* piecesOf(file: File, onProgress: OnProgress): AsyncGenerator<Uint8Array> {
  for (let from = 0; from < file.size; from += pieceSize) {
    yield new Uint8Array(await file.slice(from, from + pieceSize).arrayBuffer())
    onProgress(Math.min(from + pieceSize, file.size))
  }
}

const refused = (is: Exclude<FileVerdict['is'], 'verified' | 'not-verified'>, sentence: VerifierMessage): FileVerdict => ({
  is,
  sentences: [sentence],
})

const check = async ({ file, trusted }: Task, onProgress: OnProgress): Promise<FileVerdict> => {
  const { keys, checkpoint, rotations, allowUnsealed } = trusted
  const statements = rotations === undefined ? [] : parseRotationStatements(rotations)
  if (!statements) {
    return refused('invalid-rotations', { code: 'invalid-rotations' })
  }
  const read = keys.map((key) => createTrustedKeyLookup(key, statements))
  const trusts = read.filter((key) => key.ok).map(({ trust }) => trust)
  const why = read.find((key) => !key.ok)?.why ?? ''
  if (trusts.length === 0) {
    return refused('invalid-key', { code: 'invalid-key', values: { why } })
  }
  const trust: TrustedKeyLookup = (origin) => trusts.flatMap((keysOf) => keysOf(origin))
  const verdict = await verifyExport(readExportLines(piecesOf(file, onProgress)), { trust, old: checkpoint, allowUnsealed })
  if (!verdict.isExport) {
    return refused('not-an-export', { code: 'not-an-export', values: { file: file.name } })
  }
  return { is: verdict.ok ? 'verified' : 'not-verified', verdict, sentences: describeVerdict(verdict) }
}

/** Verifies an export in the thread that calls it, by the code of `room-ledger verify`. The file is read piece by piece. */
export const checkFile = (task: Task, onProgress: OnProgress): Promise<FileVerdict> =>
  check(task, onProgress).catch((error: unknown) => {
    // The file was altered, moved or removed since it was chosen.
    if (error instanceof DOMException) {
      return refused('unreadable', { code: 'unreadable', values: { file: task.file.name } })
    }
    throw error
  })
