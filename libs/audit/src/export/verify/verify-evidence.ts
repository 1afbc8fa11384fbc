import { parseUnverifiedCheckpoint, verifyNote } from '#audit/proofs'
import { decodeText } from '#formats'
import { compareExports } from './compare-exports.js'
import { checkEnclosedFiles } from './enclosed-files.js'
import { evidenceFileNames, type EvidenceFiles } from './evidence-files.js'
import { CannotVerifyError, readBytes, type InputFile } from './input-file.js'
import { readExportLines } from './lines.js'
import { installPolyfills } from './polyfills.js'
import { createTrustedKeyLookup, parseRotations, withPredecessors, type TrustedKeyLookup } from './trust.js'
import { normalizeNote, verifyExport, type ExportVerdict } from './verify-export.js'
import { isZipFile } from './zip.js'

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
  /** The export or evidence from an earlier audit. Its checkpoint and its key take precedence over those that came with the export. */
  readonly earlier?: EvidenceFiles | undefined
  /** The response of `GET /v1/audit/public-keys`, which links an old key to the current one. */
  readonly rotations?: string | undefined
  readonly allowUnsealed?: boolean | undefined
}

/**
 * Checks the user's input, and verifies the export. The command and the pages all call this function.
 * @param onChunk Called with the number of bytes in each chunk of either export.
 * @throws CannotVerifyError
 */
export const verifyEvidence = async (
  files: EvidenceFiles,
  options: TrustOptions,
  onChunk: (bytes: number) => void,
): Promise<ExportVerdict> => {
  installPolyfills()
  const { earlier, allowUnsealed } = options
  const checkpoint = options.checkpoint ?? (earlier ? undefined : files.checkpoint)
  if (files.key === undefined && !options.keys?.length && !(await looksLikeExport(files.exportFile))) {
    // A key would not help, so do not send the user to look for one.
    throw new CannotVerifyError('not-an-export', { file: files.exportFile.name })
  }
  const { trust, earlierTrust } = loadTrustedKeys(files, options)
  if (checkpoint !== undefined && !isWellFormedCheckpoint(normalizeNote(checkpoint))) {
    throw new CannotVerifyError('invalid-checkpoint')
  }
  async function* readChunks({ exportFile }: EvidenceFiles): AsyncGenerator<Uint8Array> {
    for await (const chunk of exportFile.read(0)) {
      yield chunk
      onChunk(chunk.length)
    }
  }
  // The command in the evidence's instructions passes the enclosed checkpoint by name.
  const isOldEnclosed = options.checkpoint === undefined || options.checkpointFileName === evidenceFileNames.earlierCheckpoint
  const lines = readExportLines(readChunks(files))
  const verdict = earlier
    ? await compareExports(lines, readExportLines(readChunks(earlier)), { trust, earlierTrust, old: checkpoint, allowUnsealed })
    : await verifyExport(lines, { trust, old: checkpoint, isOldEnclosed, allowUnsealed })
  if (!verdict.isExport) {
    throw new CannotVerifyError('not-an-export', { file: files.exportFile.name })
  }
  return checkEnclosedFiles(verdict, files, trust)
}

/** A pipe is not inspected, because it may never send anything. */
const looksLikeExport = async (file: InputFile): Promise<boolean> =>
  file.size === undefined || decodeText(await readBytes(file, 0, 1024)).includes('roomLedgerExport')

/** Tells an export or an evidence file from a checkpoint, for a form field that accepts all three. */
export const isExportOrArchive = async (file: InputFile): Promise<boolean> => (await isZipFile(file)) || looksLikeExport(file)

const loadTrustedKeys = (files: EvidenceFiles, options: TrustOptions): Record<'trust' | 'earlierTrust', TrustedKeyLookup> => {
  const enclosedKey = options.earlier?.key ?? files.key
  const { keys = enclosedKey === undefined ? [] : [enclosedKey], rotations = files.rotations, earlier, origin } = options
  if (keys.length === 0) {
    throw new CannotVerifyError('no-key')
  }
  const lists = [rotations, earlier?.rotations].filter((text) => text !== undefined).map(parseRotations)
  if (!lists.every((list) => list !== undefined)) {
    throw new CannotVerifyError('invalid-rotations')
  }
  const statements = [...new Set(lists.flatMap((list) => list.statements))]
  const lookups = keys.map((key) => {
    const result = createTrustedKeyLookup(key, statements, origin)
    if (!result.ok) {
      throw new CannotVerifyError('invalid-key', { why: result.why })
    }
    return result.trust
  })
  const trust: TrustedKeyLookup = (ledger) => lookups.flatMap((lookup) => lookup(ledger))
  const listedKeys = lists.flatMap((list) => list.keys)
  return { trust, earlierTrust: withPredecessors(trust, listedKeys, statements) }
}

const isWellFormedCheckpoint = (note: string): boolean => {
  const withoutKeys = verifyNote(note, [])
  return parseUnverifiedCheckpoint(note) !== undefined && (withoutKeys.ok || withoutKeys.problem !== 'malformed')
}
