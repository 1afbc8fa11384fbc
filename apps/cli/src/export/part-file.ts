import { createHash } from 'node:crypto'
import { constants } from 'node:fs'
import { open, type FileHandle } from 'node:fs/promises'
import { isDeepStrictEqual } from 'node:util'
import { tryParseJson } from '#formats'
import { splitLines, type ExportFooter, type ExportHeader, type ExportRow } from '#audit/export'
import { UserError } from '../common/run-command.js'

/** Only the file's owner may read an export. */
const mode = 0o600
const { O_APPEND, O_CREAT, O_EXCL, O_RDWR } = constants
/** These flags do not exist on Windows. Omitting them there is safe, because other users cannot write to a user's directories. */
const { O_NOFOLLOW = 0, O_NONBLOCK = 0 } = constants

/**
 * Opens the partial download left by an earlier run.
 * @param purpose On Windows, a handle that appends cannot truncate.
 * @returns undefined if there is no such file
 * @throws UserError if it is not a regular file owned by the current user, because another user could have planted a file or link there
 */
export const openPartialFile = async (path: string, purpose: 'truncate' | 'append'): Promise<FileHandle | undefined> => {
  const access = purpose === 'append' ? O_RDWR | O_APPEND : O_RDWR
  const file = await open(path, access | O_NOFOLLOW | O_NONBLOCK).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') {
      return undefined
    }
    throw error.code === 'ELOOP' ? unsafeFileError(path, 'is a symbolic link') : error
  })
  if (!file) {
    return undefined
  }
  const stats = await file.stat()
  const isOwn = stats.uid === (process.getuid?.() ?? stats.uid)
  if (stats.isFile() && stats.nlink === 1 && isOwn) {
    await file.chmod(mode)
    return file
  }
  await file.close()
  if (!stats.isFile()) {
    throw unsafeFileError(path, 'is not a regular file')
  }
  throw unsafeFileError(path, isOwn ? 'has more than one hard link' : 'belongs to another user')
}

/**
 * Creates the partial file.
 * @throws UserError if the path exists. An existing file or link is neither followed nor replaced.
 */
export const createPartialFile = (path: string): Promise<FileHandle> =>
  open(path, O_RDWR | O_APPEND | O_CREAT | O_EXCL | O_NOFOLLOW, mode).catch((error: NodeJS.ErrnoException) => {
    throw error.code === 'EEXIST' ? unsafeFileError(path, 'was just created by another process') : error
  })

const unsafeFileError = (path: string, problem: string): UserError =>
  new UserError(`${path} ${problem}, so the export will not write to it. Remove it, or choose another --out.`)

/** The progress of an interrupted NDJSON export. */
export interface PartialExport {
  /** The number of events covered by the signed checkpoint that the export is based on. */
  readonly size: number
  readonly events: number
  readonly bytes: number
  /** The ID of the last event in the file, or undefined if the export is complete. */
  readonly after: string | undefined
}

/**
 * Reads the partial file of an NDJSON export, and truncates an incomplete last line.
 * @param filter the filter that the file's header line must contain
 * @param consistentWith the size of an older checkpoint. A filtered export must contain a consistency proof for that size.
 * @returns the progress so far, or undefined if the file is missing, has too little content to resume from, or does not match its seal
 * @throws UserError if the file belongs to a different export
 */
export const readPartialFile = async (path: string, filter: object, consistentWith?: number): Promise<PartialExport | undefined> => {
  await using file = await openPartialFile(path, 'truncate')
  if (!file) {
    return undefined
  }
  let header: Partial<ExportHeader> | undefined
  let lastLine: Buffer | undefined
  const hashBeforeLastLine = createHash('sha256')
  let [lines, bytes] = [0, 0]
  for await (const line of splitLines(file.createReadStream({ start: 0, autoClose: false }))) {
    if (!line.ended) {
      break
    }
    lines += 1
    bytes += line.bytes.length + 1
    if (lines === 1) {
      header = parseLine(line.bytes)
    } else {
      hashBeforeLastLine.update(lastLine!).update('\n')
    }
    lastLine = Buffer.from(line.bytes)
  }
  if (!lastLine || lines === 1) {
    return undefined
  }
  const { checkpoint, seal, content } = parseLine<ExportFooter & ExportRow>(lastLine) ?? {}
  const after = checkpoint === undefined ? content?.id : undefined
  const hasValidLastLine = after !== undefined || checkpoint !== undefined
  const hasSameProof = !header?.filtered || header.consistentWith?.size === consistentWith
  if (typeof header?.size !== 'number' || !isDeepStrictEqual(header.filter, filter) || !hasSameProof || !hasValidLastLine) {
    throw new UserError(`${path} belongs to a different export: remove it, or use the same filters as before`)
  }
  // The notes in the first line can change between two attempts, for example if a silent instance returns.
  if (seal !== undefined && !seal.includes(hashBeforeLastLine.digest('base64'))) {
    return undefined
  }
  await file.truncate(bytes)
  return { size: header.size, events: checkpoint === undefined ? lines - 1 : lines - 2, bytes, after }
}

const parseLine = <Fields>(bytes: Buffer) => tryParseJson(bytes.toString()) as Partial<Fields> | undefined
