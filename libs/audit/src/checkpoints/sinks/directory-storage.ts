import { constants, mkdir, open, opendir, readFile, stat, writeFile } from 'node:fs/promises'
import { dirname, join, resolve } from 'node:path'
import { syncDirectoryAsync } from '#files'
import type { SinkStorage } from './listing-sink.js'

const hasCode = (error: unknown, code: string): boolean => (error as NodeJS.ErrnoException).code === code

/** Stores files in a directory. It never renames or removes a file, because an append-only directory allows neither. */
export const createDirectoryStorage = (path: string): SinkStorage => {
  const directory = resolve(path)
  let isInUse = false
  const toAccessError = (action: 'read' | 'written', error: unknown): Error => {
    const { code, message } = error as NodeJS.ErrnoException
    return new Error(`${directory} cannot be ${action} (${code ?? message})`, { cause: error })
  }
  const read = (file: string): Promise<string | undefined> =>
    readFile(join(directory, file), 'utf8').catch((error: unknown) => {
      if (hasCode(error, 'ENOENT')) {
        return undefined
      }
      throw toAccessError('read', error)
    })
  /** Writes over the old content before truncating it, so that a reader never finds the file empty. */
  const replace = async (file: string, content: string): Promise<void> => {
    await using handle = await open(join(directory, file), constants.O_WRONLY | constants.O_CREAT | constants.O_NOFOLLOW, 0o600)
    await handle.writeFile(content)
    await handle.truncate(Buffer.byteLength(content))
    await handle.sync()
    await syncDirectoryAsync(directory)
  }
  /** Completes a file whose first write was interrupted, for example by a full disk. A sink that forbids this keeps the partial file. */
  const completePartialFile = async (file: string, content: string): Promise<void> => {
    const existingContent = (await read(file)) ?? ''
    if (existingContent !== content && content.startsWith(existingContent)) {
      await replace(file, content).catch((error: unknown) => {
        if (hasCode(error, 'ENOSPC') || hasCode(error, 'EDQUOT')) {
          throw toAccessError('written', error)
        }
      })
    }
  }
  return {
    name: directory,
    hasAtomicWrites: false,
    keepsVersions: () => false,
    read,
    readOriginal: read,
    replace,
    // Without this check, an unmounted disk would look like an empty sink.
    assertExists: async () => {
      if (!(await stat(directory).catch(() => undefined))?.isDirectory()) {
        throw new Error(
          `the directory ${directory} does not exist; create it only if you want to start over without the earlier checkpoints`,
        )
      }
      isInUse = true
    },
    async *list() {
      try {
        for await (const { name } of await opendir(directory, { bufferSize: 1024 })) {
          yield name
        }
      } catch (error) {
        if (!hasCode(error, 'ENOENT')) {
          throw toAccessError('read', error)
        }
      }
    },
    create: async (file, content) => {
      try {
        if (!isInUse) {
          await createDirectory(directory)
        }
        await writeFile(join(directory, file), content, { flag: 'wx', mode: 0o600, flush: true })
        await syncDirectoryAsync(directory)
        return true
      } catch (error) {
        if (!hasCode(error, 'EEXIST')) {
          throw toAccessError('written', error)
        }
        await completePartialFile(file, content)
        return false
      }
    },
  }
}

/** Creates a directory and its parents. Node's recursive `mkdir` would hang on a file system such as /proc. */
const createDirectory = async (directory: string): Promise<void> => {
  if (dirname(directory) === directory || (await stat(directory).catch(() => undefined))) {
    return
  }
  await createDirectory(dirname(directory))
  await mkdir(directory, { mode: 0o700 }).catch((error: unknown) => {
    if (!hasCode(error, 'EEXIST')) {
      throw error
    }
  })
  await syncDirectoryAsync(dirname(directory))
}
