import { parseUnverifiedCheckpoint, verifyNote } from '#audit/proofs'
import { decodeText } from '#formats'
import { evidenceFileNames, type EvidenceFiles } from './evidence-files.js'
import { CannotVerifyError, readBytes, type InputFile } from './input-file.js'
import { readExportLines } from './lines.js'
import { installPolyfills } from './polyfills.js'
import { createTrustedKeyLookup, parseRotationStatements, type TrustedKeyLookup } from './trust.js'
import { normalizeNote, verifyExport, type ExportVerdict } from './verify-export.js'

/** What the user provided. Each option takes precedence over the file that came with the export. */
export interface TrustOptions {
  /** The ledger's public keys, each as PEM or as a verifier string. */
  readonly keys?: readonly string[] | undefined
  /** The ledger that a PEM key belongs to. */
  readonly origin?: string | undefined
  /** An earlier checkpoint (a signed note) that the export must be consistent with. */
  readonly checkpoint?: string | undefined
  /** The name of the file that `checkpoint` was read from, without its directory. */
  readonly checkpointFileName?: string | undefined
  /** The response of `GET /v1/audit/public-keys`, which links an old key to the current one. */
  readonly rotations?: string | undefined
  readonly allowUnsealed?: boolean | undefined
}

/**
 * Checks the user's input, and verifies the export. The command and the pages all call this function.
 * @param onChunk Called with the number of bytes in each chunk of the export.
 * @throws CannotVerifyError
 */
export const verifyEvidence = async (
  files: EvidenceFiles,
  options: TrustOptions,
  onChunk: (bytes: number) => void,
): Promise<ExportVerdict> => {
  installPolyfills()
  const { checkpoint = files.checkpoint, allowUnsealed } = options
  if (files.key === undefined && !options.keys?.length && !(await looksLikeExport(files.exportFile))) {
    // A key would not help, so do not send the user to look for one.
    throw new CannotVerifyError('not-an-export', { file: files.exportFile.name })
  }
  const trust = loadTrustedKeys(files, options)
  if (checkpoint !== undefined && !isWellFormedCheckpoint(normalizeNote(checkpoint))) {
    throw new CannotVerifyError('invalid-checkpoint')
  }
  async function* readChunks(): AsyncGenerator<Uint8Array> {
    for await (const chunk of files.exportFile.read(0)) {
      yield chunk
      onChunk(chunk.length)
    }
  }
  // The command in the evidence's instructions passes the enclosed checkpoint by name.
  const isOldEnclosed = options.checkpoint === undefined || options.checkpointFileName === evidenceFileNames.earlierCheckpoint
  const verdict = await verifyExport(readExportLines(readChunks()), { trust, old: checkpoint, isOldEnclosed, allowUnsealed })
  if (!verdict.isExport) {
    throw new CannotVerifyError('not-an-export', { file: files.exportFile.name })
  }
  return verdict
}

/** A pipe is not inspected, because it may never send anything. */
const looksLikeExport = async (file: InputFile): Promise<boolean> =>
  file.size === undefined || decodeText(await readBytes(file, 0, 1024)).includes('roomLedgerExport')

const loadTrustedKeys = (files: EvidenceFiles, options: TrustOptions): TrustedKeyLookup => {
  const { keys = files.key === undefined ? [] : [files.key], rotations = files.rotations, origin } = options
  if (keys.length === 0) {
    throw new CannotVerifyError('no-key')
  }
  const statements = rotations === undefined ? [] : parseRotationStatements(rotations)
  if (!statements) {
    throw new CannotVerifyError('invalid-rotations')
  }
  const lookups = keys.map((key) => {
    const result = createTrustedKeyLookup(key, statements, origin)
    if (!result.ok) {
      throw new CannotVerifyError('invalid-key', { why: result.why })
    }
    return result.trust
  })
  return (ledger) => lookups.flatMap((lookup) => lookup(ledger))
}

const isWellFormedCheckpoint = (note: string): boolean => {
  const withoutKeys = verifyNote(note, [])
  return parseUnverifiedCheckpoint(note) !== undefined && (withoutKeys.ok || withoutKeys.problem !== 'malformed')
}
