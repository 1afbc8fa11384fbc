import { close, fstatSync, ftruncate, openSync, statSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { promisify } from 'node:util'

/** This much is freed within milliseconds. */
const bytesPerStep = 16 * 1024 * 1024
const stepIntervalMs = 50
/** How long the other threads get to close their connections to the old file. */
const reconnectDelayMs = 1_000

/**
 * Keeps a large file open while `replace` unlinks it, and then frees it in the background. Otherwise, the last connection to close would
 * free it at once. That takes about a second per gigabyte, during which SQLite holds a process-wide mutex and commits wait for the disk.
 */
export const replaceAndFreeLater = (path: string, replace: () => void): void => {
  if (statSync(path).size <= bytesPerStep) {
    return replace()
  }
  const descriptor = openSync(path, 'r+')
  // If this throws, the descriptor must stay open, because closing it would release SQLite's locks on a file that is still in use.
  replace()
  // A failure to shrink the file can be ignored, because closing the file also frees its space.
  const closeFile = (): void => close(descriptor, () => undefined)
  shrinkInSteps(descriptor).then(closeFile, closeFile)
}

/** Leaves the start of the file, so that a connection that is still open can read the schema, which tells it to reopen the file. */
const shrinkInSteps = async (descriptor: number): Promise<void> => {
  await delay(reconnectDelayMs, undefined, { ref: false })
  const { size, nlink } = fstatSync(descriptor)
  if (nlink > 0) {
    // Another hard link points to the file, so shrinking it would destroy that copy.
    return
  }
  for (let steps = Math.floor(size / bytesPerStep); steps > 0; steps -= 1) {
    await promisify(ftruncate)(descriptor, steps * bytesPerStep)
    await delay(stepIntervalMs, undefined, { ref: false })
  }
}
