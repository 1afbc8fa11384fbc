import { constants } from 'node:fs'
import { open, type FileHandle } from 'node:fs/promises'
import { isDeepStrictEqual } from 'node:util'
import { tryParseJson } from '#formats'
import { splitLines, type ExportFooter, type ExportHeader, type ExportRow } from '#audit/export'
import { UserError } from '../run-command.js'

/** Only the owner reads the record. */
const mode = 0o600
const { O_APPEND, O_CREAT, O_EXCL, O_RDWR } = constants
/** Windows has neither; other users cannot write into a user's folders there. */
const { O_NOFOLLOW = 0, O_NONBLOCK = 0 } = constants

/**
 * Opens what an earlier run left, to read it and to write on.
 * @returns undefined when there is nothing
 * @throws Refused when it is not a file of the user's own: another user may have put it there, or a link to another file
 */
export const openPartFile = async (path: string): Promise<FileHandle | undefined> => {
  const file = await open(path, O_RDWR | O_APPEND | O_NOFOLLOW | O_NONBLOCK).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') {
      return undefined
    }
    throw error.code === 'ELOOP' ? refused(path, 'is a symbolic link') : error
  })
  if (!file) {
    return undefined
  }
  const found = await file.stat()
  const isOwn = found.uid === (process.getuid?.() ?? found.uid)
  if (found.isFile() && found.nlink === 1 && isOwn) {
    await file.chmod(mode)
    return file
  }
  await file.close()
  throw refused(path, !found.isFile() ? 'is not a regular file' : isOwn ? 'has another name too' : "is somebody else's")
}

/** Makes the file. @throws Refused when something has that name: it is neither followed nor replaced */
export const createPartFile = (path: string): Promise<FileHandle> =>
  open(path, O_RDWR | O_APPEND | O_CREAT | O_EXCL | O_NOFOLLOW, mode).catch((error: NodeJS.ErrnoException) => {
    throw error.code === 'EEXIST' ? refused(path, 'was put there meanwhile') : error
  })

const refused = (path: string, flaw: string): UserError =>
  new UserError(`${path} ${flaw}: it is not written to. Remove it, or name another --out.`)

export type PartialExport = Awaited<ReturnType<typeof readPartFile>>

/**
 * Reads what an earlier attempt left of an NDJSON export, and removes an incomplete line at its end.
 * @param filter as it must stand in the first line
 * @returns how far it has come, undefined when there is too little to continue. `size`: of the checkpoint that it is made at; `after`:
 * id of its last event, undefined when the export is complete
 * @throws Refused when the file is of something else
 */
export const readPartFile = async (file: FileHandle, path: string, filter: object) => {
  let head: Partial<ExportHeader> | undefined
  let last: Buffer | undefined
  let [lines, bytes] = [0, 0]
  for await (const line of splitLines(file.createReadStream({ start: 0, autoClose: false }))) {
    if (!line.ended) {
      break
    }
    lines += 1
    bytes += line.bytes.length + 1
    if (lines === 1) {
      head = parse(line.bytes)
    } else {
      last = Buffer.from(line.bytes)
    }
  }
  if (!last) {
    return undefined
  }
  const { checkpoint, content } = parse<ExportFooter & ExportRow>(last) ?? {}
  const after = checkpoint === undefined ? content?.id : undefined
  if (typeof head?.size !== 'number' || !isDeepStrictEqual(head.filter, filter) || (after === undefined && checkpoint === undefined)) {
    throw new UserError(`${path} is not the beginning of this export: remove it, or ask for the same`)
  }
  await file.truncate(bytes)
  return { size: head.size, events: checkpoint === undefined ? lines - 1 : lines - 2, bytes, after }
}

const parse = <Fields>(bytes: Buffer) => tryParseJson(bytes.toString()) as Partial<Fields> | undefined
