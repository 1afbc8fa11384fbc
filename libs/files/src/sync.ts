import { closeSync, constants, fsyncSync, openSync } from 'node:fs'
import { open } from 'node:fs/promises'

/** A directory can be writable but not readable. Network shares and FUSE mounts reject the sync itself, with various codes. */
const unsupportedCodes = new Set(['EACCES', 'EPERM', 'EINVAL', 'ENOTSUP', 'ENOSYS', 'EBADF', 'EISDIR', 'EROFS'])

const throwUnlessUnsupported = (error: unknown): void => {
  if (!unsupportedCodes.has((error as NodeJS.ErrnoException).code ?? '')) {
    throw error
  }
}

const syncIfSupported = (path: string, flags: number): void => {
  try {
    const descriptor = openSync(path, flags)
    try {
      fsyncSync(descriptor)
    } finally {
      closeSync(descriptor)
    }
  } catch (error) {
    throwUnlessUnsupported(error)
  }
}

/**
 * Flushes the content, owner, and mode of a regular file, if its volume and permissions allow that.
 *
 * Never pass a SQLite file that this process has open, because closing any descriptor of a file releases the process's locks on it.
 */
export const syncFile = (path: string): void => {
  // Windows flushes only a writable handle. Elsewhere, the file's owner could have replaced it with a link or a pipe.
  syncIfSupported(path, process.platform === 'win32' ? constants.O_RDWR : constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK)
}

/**
 * Flushes the creation, renaming, and removal of a directory's entries. Does nothing where that is impossible, as on Windows.
 * @throws Error if the disk fails
 */
export const syncDirectory = (path: string): void => {
  if (process.platform !== 'win32') {
    syncIfSupported(path, constants.O_RDONLY | constants.O_DIRECTORY)
  }
}

/** Like `syncDirectory`, but does not block the thread. */
export const syncDirectoryAsync = async (path: string): Promise<void> => {
  if (process.platform !== 'win32') {
    await open(path, constants.O_RDONLY | constants.O_DIRECTORY)
      .then((directory) => directory.sync().finally(() => directory.close()))
      .catch(throwUnlessUnsupported)
  }
}
