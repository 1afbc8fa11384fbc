import { mkdir, open, readFile, stat } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import { replaceFileAtomically } from '../replace-file.js'

/** A place outside of the store that remembers checkpoints, out of reach of somebody who restores or alters the store. */
export interface CheckpointSink {
  /** For messages: without what may be secret. */
  readonly name: string
  /**
   * The note that was put last; undefined when there is none yet.
   * @param mustExist the place has been used before: that it does not exist is then a failure
   * @throws Error when the place cannot be asked
   */
  latest(mustExist: boolean): Promise<string | undefined>
  /** @throws Error when it may not be there */
  put(size: number, note: string): Promise<void>
}

/** @param place a directory, or an address that begins with https:// */
export const openCheckpointSink = (place: string): CheckpointSink => (/^https:\/\//i.test(place) ? httpsSink(place) : directorySink(place))

/** The files of a checkpoint, in the order in which they are written. */
const filesOf = (size: number) => [`checkpoint-${size}.txt`, 'latest.txt']

/** A directory, perhaps of another disk or machine: `checkpoint-{size}.txt` for each, and `latest.txt`. */
const directorySink = (place: string): CheckpointSink => {
  const folder = resolve(place)
  const failed = (what: string, error: unknown): Error => {
    const { code, message } = error as NodeJS.ErrnoException
    return new Error(`${folder} cannot be ${what} (${code ?? message})`, { cause: error })
  }
  return {
    name: folder,
    latest: async (mustExist) => {
      // A disk that is not mounted would look like a place that has never held anything.
      const isThere = !mustExist || (await stat(folder).catch(() => undefined))?.isDirectory()
      if (!isThere) {
        throw new Error(`there is no directory ${folder}; make it only to begin again without the earlier checkpoints`)
      }
      return readFile(join(folder, 'latest.txt'), 'utf8').catch((error: NodeJS.ErrnoException) => {
        if (error.code === 'ENOENT') {
          return undefined
        }
        throw failed('read', error)
      })
    },
    put: async (size, note) => {
      try {
        await mkdir(folder, { recursive: true, mode: 0o700 })
        for (const name of filesOf(size)) {
          await replaceFileAtomically(join(folder, name), note)
        }
        if (process.platform === 'win32') {
          return
        }
        // Makes the new names in the folder durable.
        const directory = await open(folder, 'r')
        await directory.sync().finally(() => directory.close())
      } catch (error) {
        throw failed('written', error)
      }
    },
  }
}

const timeoutMs = 10_000

/** Bytes. Notes have some hundred. */
const maxNoteBytes = 64 * 1024

/**
 * An address that takes `PUT {url}/checkpoint-{size}.txt` and `PUT {url}/latest.txt`, and returns the latter. A user and
 * password in the address are sent as Basic authentication, a query with every request.
 */
const httpsSink = (place: string): CheckpointSink => {
  const { username, password, host, pathname, search } = new URL(place)
  const name = `https://${host}`
  const credentials = Buffer.from(`${decodeURIComponent(username)}:${decodeURIComponent(password)}`).toString('base64')
  const headers = { 'Content-Type': 'text/plain; charset=utf-8', ...(username && { Authorization: `Basic ${credentials}` }) }
  /** @returns undefined for 404 */
  const ask = async (method: 'GET' | 'PUT', file: string, body?: string): Promise<Response | undefined> => {
    const url = `${name}${pathname.replace(/\/+$/, '')}/${file}${search}`
    // Only the operator decides where checkpoints go: no redirect is followed.
    const init = { method, headers, body: body ?? null, redirect: 'manual', signal: AbortSignal.timeout(timeoutMs) } as const
    const answer = await fetch(url, init).catch((error: unknown) => {
      throw new Error(`${name} gave no answer (${causeOf(error)})`, { cause: error })
    })
    if (answer.ok) {
      return answer
    }
    await answer.body?.cancel()
    if (answer.status === 404 && method === 'GET') {
      return undefined
    }
    throw new Error(`${name} answered ${answer.status} to ${method} ${file}`)
  }
  return {
    name,
    latest: async () => {
      const answer = await ask('GET', 'latest.txt')
      return answer && textOf(answer, name)
    },
    put: async (size, note) => {
      for (const file of filesOf(size)) {
        await (await ask('PUT', file, note))?.body?.cancel()
      }
    },
  }
}

const textOf = async ({ body }: Response, name: string): Promise<string> => {
  let note = Buffer.alloc(0)
  for await (const piece of body ?? []) {
    note = Buffer.concat([note, piece])
    if (note.length > maxNoteBytes) {
      throw new Error(`${name} answered with more than a note to GET latest.txt`)
    }
  }
  return note.toString()
}

/** The message of fetch itself only says that it failed. */
const causeOf = (error: unknown): string => {
  const { name, message, cause } = error as Error
  if (name === 'TimeoutError') {
    return `none within ${timeoutMs / 1000} s`
  }
  return cause instanceof Error ? ((cause as NodeJS.ErrnoException).code ?? cause.message) : message
}
