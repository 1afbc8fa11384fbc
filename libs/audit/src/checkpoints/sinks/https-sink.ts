import { getFileName, latestFileName, SinkConflictError, type CheckpointSink } from './sink-files.js'
import { isWebPage, sendSinkRequest } from './sink-request.js'

/** How many restore numbers to try, after the last known one, when searching the sink's file names for the latest restore number. */
const maxLostRestores = 50

/** A server has to serve only `latest.txt`. For any other file, these statuses mean that it is not available. */
const unavailableStatuses = [400, 401, 403, 404, 405]

/** The statuses with which servers reject the replacement of a file. */
const writeOnceStatuses = [400, 403, 405, 409, 412, 423]

const getCopyName = (copyNumber: number): string => (copyNumber === 0 ? latestFileName : `latest-${copyNumber}.txt`)

/**
 * Stores checkpoints on an HTTPS server with `PUT`. A user name and password in the URL are sent as Basic authentication. The URL's query
 * string is sent with every request.
 *
 * Files cannot be listed over HTTP. If the server does not allow replacing `latest.txt`, the copies of the newest checkpoint continue as
 * `latest-1.txt`, `latest-2.txt`, and so on, and a binary search finds the last copy.
 */
export const createHttpsSink = (sinkUrl: string): CheckpointSink => {
  const { username, password, host, pathname, search } = new URL(sinkUrl)
  const name = `https://${host}`
  const credentials = Buffer.from(`${decodeURIComponent(username)}:${decodeURIComponent(password)}`).toString('base64')
  const headers = { 'Content-Type': 'text/plain; charset=utf-8', ...(username && { Authorization: `Basic ${credentials}` }) }
  const toUrl = (file: string): string => `${name}${pathname.replace(/\/+$/, '')}/${file}${search}`

  const read = async (file: string, absentStatuses = unavailableStatuses): Promise<string | undefined> => {
    const { ok, status, body } = await sendSinkRequest(name, toUrl(file), { method: 'GET', headers })
    if (!ok && !absentStatuses.includes(status)) {
      throw new Error(`${name} responded with ${status} to GET ${file}`)
    }
    return ok ? body : undefined
  }
  /** Returns false if the server keeps other content under that name. */
  const write = async (file: string, note: string): Promise<boolean> => {
    const { ok, status, body } = await sendSinkRequest(name, toUrl(file), { method: 'PUT', headers, body: note })
    const mayBeSignInPage = status === 200 && isWebPage(body)
    if (ok && !mayBeSignInPage) {
      return true
    }
    const storedNote = ok || writeOnceStatuses.includes(status) ? await read(file) : undefined
    if (storedNote === undefined) {
      throw new Error(`${name} responded with ${status} to PUT ${file}, and does not have the file`)
    }
    return storedNote === note
  }

  let copyNumber = 0
  const readLastCopy = async (): Promise<string | undefined> => {
    let note = await read(getCopyName(copyNumber), [404])
    // The step doubles until a copy is missing, and then halves. An unchanged note means that the server ignores the file name.
    let isGrowing = true
    for (let step = 1; note !== undefined && step >= 1; step = isGrowing ? step * 2 : step / 2) {
      const laterNote = await read(getCopyName(copyNumber + step))
      if (laterNote === undefined || (laterNote === note && copyNumber === 0) || step > 2 ** 32) {
        isGrowing = false
      } else {
        copyNumber += step
        note = laterNote
      }
    }
    return note
  }

  return {
    name,
    latest: readLastCopy,
    // Request the file for each possible restore number until one of them contains the latest checkpoint.
    lastRestoreNumber: async ({ size, note }, knownRestore) => {
      for (let restore = knownRestore; restore <= knownRestore + maxLostRestores; restore += 1) {
        if ((await read(getFileName(size, restore))) === note) {
          return restore
        }
      }
      return 0
    },
    put: async (size, note, restore) => {
      const file = getFileName(size, restore)
      if (!(await write(file, note))) {
        throw new SinkConflictError(name, file)
      }
      if ((copyNumber === 0 && (await write(latestFileName, note))) || (await readLastCopy()) === note) {
        return
      }
      if (!(await write(getCopyName(copyNumber + 1), note))) {
        throw new SinkConflictError(name, getCopyName(copyNumber + 1))
      }
    },
  }
}
