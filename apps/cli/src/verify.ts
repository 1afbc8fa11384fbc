import { createReadStream, existsSync, statSync } from 'node:fs'
import {
  readExportLines,
  createTrustedKeyLookup,
  describeEvidence,
  describeOtherFormat,
  describeVerdict,
  formatVerifierMessage,
  parseRotationStatements,
  verifyExport,
  type TrustedKeyLookup,
  type ExportVerdict,
} from '#audit/export/verify'
import type { ProgressCallback, ProgressRunner } from './progress.js'
import { toSingleLine, print, getErrorCode, UserError } from './run-command.js'
import { readFileOption } from './service-client.js'

export interface VerifyOptions {
  readonly key: string
  readonly checkpoint?: string | undefined
  readonly rotations?: string | undefined
  readonly origin?: string | undefined
  readonly allowUnsealed?: boolean | undefined
  readonly allOwnerChanges?: boolean | undefined
}

/** More sentences than this would scroll the verdict off a terminal. */
const defaultMaxOwnerChanges = 20

const withoutProgress: ProgressRunner = (_name, _total, work) => work(() => {})

/**
 * Runs `room-ledger verify`. Returns exit code 0 if the export is verified, and 1 if verification fails.
 * @param runWithProgress reports progress in bytes. By default, no progress is shown.
 * @throws UserError if the export cannot be checked at all
 */
export const verifyExportFile = async (file: string, options: VerifyOptions, runWithProgress = withoutProgress): Promise<number> => {
  const { checkpoint, allowUnsealed } = options
  const old = checkpoint === undefined ? undefined : readFileOption(['--checkpoint', checkpoint])
  const trust = loadTrustedKeys(options)
  const size = file === '-' ? undefined : statSync(file, { throwIfNoEntry: false })?.size
  const verdict = await runWithProgress('Verifying', size, (advance) =>
    verifyExport(readExportLines(readChunks(file, advance)), { trust, old, allowUnsealed }),
  )
  if (!verdict.isExport) {
    throw new UserError(formatVerifierMessage(describeOtherFormat(file === '-' ? 'Standard input' : file)))
  }
  print(formatVerdict(verdict, options.allOwnerChanges ? Infinity : defaultMaxOwnerChanges))
  return verdict.ok ? 0 : 1
}

const loadTrustedKeys = ({ key, rotations, origin }: VerifyOptions): TrustedKeyLookup => {
  // The value of `--key` is either a file name or the public key itself, in its one-line form (a verifier string).
  const isVerifierString = /^[^+\s]+\+[\da-f]{8}\+\S+$/.test(key) && !existsSync(key)
  const result = createTrustedKeyLookup(
    isVerifierString ? key : readFileOption(['--key', key]),
    rotations === undefined ? [] : readRotations(rotations),
    origin,
  )
  if (!result.ok) {
    throw new UserError(`--key: ${result.why}`)
  }
  return result.trust
}

const readRotations = (file: string): readonly string[] => {
  const statements = parseRotationStatements(readFileOption(['--rotations', file]))
  if (!statements) {
    throw new UserError(`--rotations: ${file} is not a response from GET /v1/audit/public-keys`)
  }
  return statements
}

/** @param file a path, or `-` for standard input */
async function* readChunks(file: string, advance: ProgressCallback): AsyncGenerator<Buffer> {
  const chunks: AsyncIterable<Buffer> = file === '-' ? process.stdin : createReadStream(file)
  try {
    for await (const chunk of chunks) {
      yield chunk
      advance(chunk.length)
    }
  } catch (error) {
    throw new UserError(`${file} cannot be read (${getErrorCode(error)})`, { cause: error })
  }
}

const formatVerdict = (verdict: ExportVerdict, maxOwnerChanges: number): string => {
  const sentences = [...describeVerdict(verdict), ...describeEvidence(verdict, maxOwnerChanges)].map(
    (sentence, index) => `${index === 0 || verdict.ok || sentence.code === 'more' ? '' : '- '}${formatVerifierMessage(sentence)}`,
  )
  // The report can quote untrusted text from the export.
  return `${sentences.map(toSingleLine).join('\n')}\n`
}
