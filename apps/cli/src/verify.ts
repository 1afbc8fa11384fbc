import { createReadStream, existsSync, readdirSync, statSync } from 'node:fs'
import { basename } from 'node:path'
import {
  buildReport,
  describeFailure,
  findEvidenceFiles,
  formatOwnerChangesCsv,
  formatVerifierMessage,
  messageCatalogs,
  verifyEvidence,
  type ExportVerdict,
  type InputFile,
  type ReportSection,
  type TrustOptions,
} from '#audit/export/verify'
import { writeFileDurably } from '#files'
import type { ProgressRunner } from './common/progress.js'
import { toSingleLine, print, getErrorCode, UserError } from './common/run-command.js'
import { readFileOption } from './common/service-client.js'

export interface VerifyOptions {
  readonly key?: string | undefined
  readonly earlier?: string | undefined
  readonly checkpoint?: string | undefined
  readonly rotations?: string | undefined
  readonly origin?: string | undefined
  readonly allowUnsealed?: boolean | undefined
  readonly allOwnerChanges?: boolean | undefined
  readonly csv?: string | undefined
  readonly language?: string | undefined
}

/** More rows than this would scroll the verdict off a terminal. */
const defaultMaxRows = 20
/** A longer cell shifts the rest of its own row, instead of widening the whole table. */
const maxColumnWidth = 28

const withoutProgress: ProgressRunner = (_name, _total, work) => work(() => {})

/**
 * Runs `room-ledger verify`. Returns exit code 0 if the export is verified, and 1 if verification fails.
 * @param runWithProgress reports progress in bytes. By default, no progress is shown.
 * @throws UserError if the export cannot be checked at all
 */
export const verifyExportFile = async (path: string, options: VerifyOptions, runWithProgress = withoutProgress): Promise<number> => {
  const { language = 'en', csv, allOwnerChanges } = options
  if (language !== 'en' && language !== 'zh') {
    throw new UserError('--language must be en or zh')
  }
  if (path === '-' && options.earlier === '-') {
    throw new UserError('--earlier: only one of the two exports can come from standard input')
  }
  try {
    const trusted = readTrustOptions(options)
    const files = await openEvidence(path)
    const earlier = options.earlier === undefined ? undefined : await openEvidence(options.earlier)
    const [size, earlierSize] = [files.exportFile.size, earlier ? earlier.exportFile.size : 0]
    const totalSize = size === undefined || earlierSize === undefined ? undefined : size + earlierSize
    const verdict = await runWithProgress('Verifying', totalSize, (advance) => verifyEvidence(files, { ...trusted, earlier }, advance))
    if (csv !== undefined && verdict.ok) {
      saveCsv(csv, verdict)
    }
    const { headline, sections } = buildReport(verdict, language, allOwnerChanges ? Infinity : defaultMaxRows)
    print(`${[toSingleLine(headline), ...sections.flatMap(formatSection)].join('\n')}\n`)
    return verdict.ok ? 0 : 1
  } catch (error) {
    // Any other error would exit with code 1, which means that verification failed.
    throw error instanceof UserError ? error : new UserError(formatVerifierMessage(describeFailure(error), messageCatalogs[language]))
  }
}

const openEvidence = (path: string) => findEvidenceFiles(listInputPaths(path).map(openInputFile))

const readTrustOptions = ({ key, checkpoint, rotations, origin, allowUnsealed }: VerifyOptions): TrustOptions => ({
  keys: key === undefined ? undefined : [readKey(key)],
  checkpoint: checkpoint === undefined ? undefined : readFileOption(['--checkpoint', checkpoint]),
  checkpointFileName: checkpoint && basename(checkpoint),
  rotations: rotations === undefined ? undefined : readFileOption(['--rotations', rotations]),
  origin,
  allowUnsealed,
})

/** The value of `--key` is either a file name or the public key itself, in its one-line form (a verifier string). */
const readKey = (key: string): string => (/^[^+\s]+\+[\da-f]{8}\+\S+$/.test(key) && !existsSync(key) ? key : readFileOption(['--key', key]))

/** Some programs extract an archive into a directory of its own. */
const maxDirectoryDepth = 2

/** Returns the files in a directory, or else the path itself. Paths are joined with `/`, as in an archive. */
const listInputPaths = (path: string, depth = 0): readonly string[] => {
  if (path === '-' || !existsSync(path) || !statSync(path).isDirectory()) {
    return [path]
  }
  const entries = depth < maxDirectoryDepth ? readdirSync(path).map((name) => `${path}/${name}`) : []
  return entries.filter((entry) => existsSync(entry)).flatMap((entry) => listInputPaths(entry, depth + 1))
}

/** @param path a path, or `-` for standard input */
const openInputFile = (path: string): InputFile => {
  if (path === '-') {
    return { name: 'Standard input', size: undefined, read: () => process.stdin }
  }
  const toUserError = (error: unknown): UserError => new UserError(`${path} cannot be read (${getErrorCode(error)})`, { cause: error })
  async function* read(start: number): AsyncGenerator<Buffer> {
    try {
      // A pipe rejects any offset, even 0.
      yield* createReadStream(path, start > 0 ? { start } : {})
    } catch (error) {
      throw toUserError(error)
    }
  }
  try {
    const stats = statSync(path)
    return { name: path, size: stats.isFile() ? stats.size : undefined, read }
  } catch (error) {
    throw toUserError(error)
  }
}

const saveCsv = (path: string, { ownerChanges }: ExportVerdict): void => {
  const { changes, limitation } = ownerChanges!
  if (!changes) {
    throw new UserError(`--csv: ${formatVerifierMessage(limitation!)}`)
  }
  try {
    writeFileDurably(path, formatOwnerChangesCsv(changes), 'wx')
  } catch (error) {
    throw new UserError(`--csv: ${path} cannot be created (${getErrorCode(error)}). Choose a new file name.`, { cause: error })
  }
}

const formatSection = ({ title, table, items = [], paragraphs = [] }: ReportSection): readonly string[] => [
  ...(title === undefined ? [] : ['', title]),
  ...(table ? alignColumns([table.columns, ...table.rows].map((row) => row.map(toSingleLine))) : []),
  ...items.map((item) => `- ${toSingleLine(item)}`),
  ...paragraphs.map(toSingleLine),
]

const alignColumns = (rows: readonly (readonly string[])[]): readonly string[] => {
  const widths = rows[0]!.map((_, column) => rows.reduce((width, row) => Math.max(width, row[column]!.length), 0))
  const pad = (cell: string, column: number): string => cell.padEnd(Math.min(widths[column]!, maxColumnWidth))
  return rows.map((row) => row.map(pad).join('  ').trimEnd())
}
