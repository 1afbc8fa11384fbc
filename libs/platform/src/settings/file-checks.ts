import { accessSync, constants, existsSync, lstatSync, mkdtempSync, readdirSync, rmdirSync, statSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'

const codeOf = (error: unknown): string => (error as NodeJS.ErrnoException).code ?? 'unknown reason'

/**
 * The remedy for a refusal of the file system; empty if neither owner, mode nor mount is the reason.
 * @param all names what probably needs the same
 */
const remedyFor = (path: string, code: string, all = resolve(path)): string => {
  if (code === 'EROFS') {
    return ': its file system is read-only. Mount it for writing, or name another place'
  }
  if (code === 'EPERM') {
    return ': it is protected from changes (lsattr shows it). Lift that, or name another place'
  }
  if (code !== 'EACCES') {
    return ''
  }
  let closed = resolve(path)
  while (!existsSync(closed)) {
    closed = dirname(closed)
  }
  const named = closed === resolve(path) ? all : closed
  const [user, owner] = [process.geteuid?.(), statSync(closed).uid]
  if (user === owner) {
    return `: its mode forbids it. Run chmod -R u+rwX ${named}`
  }
  return `: ${closed} belongs to user ${owner}, and the service runs as user ${user}. Run chown -R ${user} ${named}, or name another place`
}

/**
 * @param mode what the process needs of `constants`. Default: to read and write
 * @param all what the remedy is for, where other files probably need the same
 * @returns why a file that is there cannot be used, and what helps; undefined when it can, or where there is none
 */
export const checkFileAccess = (path: string, mode = constants.R_OK | constants.W_OK, all?: string): string | undefined => {
  try {
    accessSync(path, mode)
    return undefined
  } catch (error) {
    const code = codeOf(error)
    if (code === 'ENOENT' || code === 'ENOTDIR') {
      return undefined
    }
    return `${path} cannot be ${mode & constants.W_OK ? 'read and written' : 'read'} (${code})${remedyFor(path, code, all)}`
  }
}

/**
 * Makes an empty folder there, or in the nearest one that exists, and removes it: modes do not tell. The superuser passes every check
 * of them, also where nothing can be made (`/proc`), and there a recursive `mkdir` of Node never returns.
 * @returns why nothing can be written in the folder, or made where there is none yet, and what helps; undefined when it can
 */
export const checkDirectoryWritable = (folder: string): string | undefined => {
  let there = resolve(folder)
  let missing: string | undefined
  while (!existsSync(there) && dirname(there) !== there) {
    ;[missing, there] = [there, dirname(there)]
  }
  try {
    if (!statSync(there).isDirectory()) {
      return `${there} is no folder`
    }
    if (missing !== undefined && lstatSync(missing, { throwIfNoEntry: false })) {
      return `${missing} is a link that leads nowhere`
    }
    rmdirSync(mkdtempSync(join(there, '.room-ledger-')))
    return undefined
  } catch (error) {
    const code = codeOf(error)
    return `nothing can be written in ${there} (${code})${remedyFor(there, code)}`
  }
}

/** Files of the service beside ledger and key; earlier releases kept the derived files there. */
const kept = /^(directory|audit|projections)\.db|^sandbox/

/** The same of the service's folder with what is kept in it. */
export const checkDataDirectory = (dataDir: string): string | undefined => {
  const derived = join(dataDir, 'derived')
  const closed = checkDirectoryWritable(dataDir) ?? checkDirectoryWritable(derived)
  if (closed !== undefined || !existsSync(dataDir)) {
    return closed
  }
  const files = readdirSync(dataDir).filter((name) => kept.test(name))
  const below = existsSync(derived) ? readdirSync(derived) : []
  return [
    ...files.map((name) => checkFileAccess(join(dataDir, name))),
    ...below.map((name) => checkFileAccess(join(derived, name), undefined, resolve(derived))),
  ].find((flaw) => flaw !== undefined)
}
