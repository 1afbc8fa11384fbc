import { mkdir, open, readdir, readFile, stat } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import { replaceFileAtomically } from '../replace-file.js'

/** Stores checkpoints outside the event store, so that restoring or tampering with the store does not affect them. */
export interface CheckpointSink {
  /** Identifies the sink in messages. It contains no secrets. */
  readonly name: string
  /**
   * Returns the most recently written signed checkpoint, or undefined if there is none yet.
   * @param mustExist True if the sink has been used before. A missing sink is then an error.
   * @throws Error if the sink cannot be read.
   */
  latest(mustExist: boolean): Promise<string | undefined>
  /**
   * Stores a signed checkpoint.
   * @param restore The number of the latest acknowledged restore. It is included in the file name to avoid overwriting a checkpoint of the
   * same size from before the restore.
   * @throws Error if the write fails or cannot be confirmed.
   */
  put(size: number, note: string, restore?: number): Promise<void>
  /**
   * Returns the highest restore number in the sink's file names, or 0 if there is none.
   * @param latest The sink's latest checkpoint.
   * @param knownRestore The highest restore number in the log.
   * @throws Error if the sink cannot be read.
   */
  lastRestoreNumber(latest: { readonly size: number; readonly note: string }, knownRestore: number): Promise<number>
}

/** @param location A directory path or an https:// URL. */
export const openCheckpointSink = (location: string): CheckpointSink =>
  /^https:\/\//i.test(location) ? createHttpsSink(location) : createDirectorySink(location)

const getFileName = (size: number, restore = 0): string => (restore === 0 ? `checkpoint-${size}.txt` : `checkpoint-${size}.${restore}.txt`)

/** Returns the file names for a checkpoint, in the order in which they are written. */
const getFileNames = (size: number, restore: number | undefined) => [getFileName(size, restore), 'latest.txt']

/** Writes `checkpoint-{size}.txt` and `latest.txt` to a directory, which may be on another disk or machine. */
const createDirectorySink = (path: string): CheckpointSink => {
  const directory = resolve(path)
  const toAccessError = (action: 'read' | 'written', error: unknown): Error => {
    const { code, message } = error as NodeJS.ErrnoException
    return new Error(`${directory} cannot be ${action} (${code ?? message})`, { cause: error })
  }
  return {
    name: directory,
    latest: async (mustExist) => {
      // Without this check, an unmounted disk would look like an empty sink.
      const isMissing = mustExist && !(await stat(directory).catch(() => undefined))?.isDirectory()
      if (isMissing) {
        throw new Error(
          `the directory ${directory} does not exist; create it only if you want to start over without the earlier checkpoints`,
        )
      }
      return readFile(join(directory, 'latest.txt'), 'utf8').catch((error: NodeJS.ErrnoException) => {
        if (error.code === 'ENOENT') {
          return undefined
        }
        throw toAccessError('read', error)
      })
    },
    lastRestoreNumber: async () => {
      const names = await readdir(directory).catch((error: unknown) => {
        throw toAccessError('read', error)
      })
      return names.reduce((highest, name) => Math.max(highest, Number(/^checkpoint-\d+\.(\d+)\.txt$/.exec(name)?.[1] ?? 0)), 0)
    },
    put: async (size, note, restore) => {
      try {
        await mkdir(directory, { recursive: true, mode: 0o700 })
        for (const name of getFileNames(size, restore)) {
          await replaceFileAtomically(join(directory, name), note)
        }
        if (process.platform === 'win32') {
          return
        }
        // Sync the directory to make the new file names durable.
        const handle = await open(directory, 'r')
        await handle.sync().finally(() => handle.close())
      } catch (error) {
        throw toAccessError('written', error)
      }
    },
  }
}

const timeoutMs = 10_000

/** How many restore numbers to try, after the last known one, when searching the sink's file names for the latest restore number. */
const maxLostRestores = 50

/** The response size limit. A valid signed checkpoint is only a few hundred bytes long. */
const maxNoteBytes = 64 * 1024

/**
 * Stores checkpoints on an HTTPS server. It writes them with `PUT {url}/checkpoint-{size}.txt` and `PUT {url}/latest.txt`, and reads them
 * with `GET {url}/latest.txt`. A user name and password in the URL are sent as Basic authentication. The URL's query string is sent with
 * every request.
 */
const createHttpsSink = (sinkUrl: string): CheckpointSink => {
  const { username, password, host, pathname, search } = new URL(sinkUrl)
  const name = `https://${host}`
  const credentials = Buffer.from(`${decodeURIComponent(username)}:${decodeURIComponent(password)}`).toString('base64')
  const headers = { 'Content-Type': 'text/plain; charset=utf-8', ...(username && { Authorization: `Basic ${credentials}` }) }
  /** Returns undefined if a GET request receives one of the `absentStatuses`. */
  const request = async (method: 'GET' | 'PUT', file: string, body?: string, absentStatuses = [404]): Promise<Response | undefined> => {
    const url = `${name}${pathname.replace(/\/+$/, '')}/${file}${search}`
    // Do not follow redirects. Only the operator decides where checkpoints go.
    const init = { method, headers, body: body ?? null, redirect: 'manual', signal: AbortSignal.timeout(timeoutMs) } as const
    const response = await fetch(url, init).catch((error: unknown) => {
      throw new Error(`${name} did not respond (${describeFetchError(error)})`, { cause: error })
    })
    if (response.ok) {
      return response
    }
    await response.body?.cancel()
    if (absentStatuses.includes(response.status) && method === 'GET') {
      return undefined
    }
    throw new Error(`${name} responded with ${response.status} to ${method} ${file}`)
  }
  return {
    name,
    latest: async () => {
      const response = await request('GET', 'latest.txt')
      return response && readNote(response, name)
    },
    // Files cannot be listed over HTTP. Instead, request the file for each possible restore number until one of them contains the latest
    // checkpoint.
    lastRestoreNumber: async ({ size, note }, knownRestore) => {
      for (let restore = knownRestore; restore <= knownRestore + maxLostRestores; restore += 1) {
        const response = await request('GET', getFileName(size, restore), undefined, [401, 403, 404, 405])
        if (response && (await readNote(response, name)) === note) {
          return restore
        }
      }
      return 0
    },
    put: async (size, note, restore) => {
      for (const file of getFileNames(size, restore)) {
        const response = await request('PUT', file, note)
        await response?.body?.cancel()
      }
    },
  }
}

const readNote = async ({ body }: Response, name: string): Promise<string> => {
  let note = Buffer.alloc(0)
  for await (const chunk of body ?? []) {
    note = Buffer.concat([note, chunk])
    if (note.length > maxNoteBytes) {
      throw new Error(`${name} returned a latest.txt that is too large to be a checkpoint`)
    }
  }
  return note.toString()
}

/** Extracts the underlying cause, because the message from `fetch` says only that the request failed. */
const describeFetchError = (error: unknown): string => {
  const { name, message, cause } = error as Error
  if (name === 'TimeoutError') {
    return `timed out after ${timeoutMs / 1000} s`
  }
  return cause instanceof Error ? ((cause as NodeJS.ErrnoException).code ?? cause.message) : message
}
