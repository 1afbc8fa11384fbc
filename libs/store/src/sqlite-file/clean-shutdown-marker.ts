import { readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs'

const markOf = (file: string): string => `${file}-seal`

/**
 * Writes beside a closed file what size it has and when it was last changed. SQLite does not notice when a file is altered between
 * two starts; without the mark the next start checks the whole file. A disk that cannot take the mark is no error.
 */
export const writeCleanShutdownMarker = (file: string): void => {
  try {
    // An earlier time, since a change in the next milliseconds would have that of the last one; whole seconds, which copies keep.
    const earlier = Math.floor(Date.now() / 1000) - 10
    utimesSync(file, earlier, earlier)
    const text = describeFile(file)
    if (text !== undefined) {
      writeFileSync(markOf(file), text)
    }
  } catch {
    rmSync(markOf(file), { force: true })
  }
}

/**
 * Compares the file with its mark and removes the mark, so that it can never be older than the file.
 * @returns `altered` also for a copy that has a time of its own; `none` after a crash, and for a mark that another release wrote in a form
 * of its own
 */
export const consumeCleanShutdownMarker = (file: string): 'intact' | 'altered' | 'none' => {
  let mark: string
  try {
    mark = readFileSync(markOf(file), 'latin1')
  } catch {
    return 'none'
  }
  const state = mark === describeFile(file) ? 'intact' : form.test(mark) ? 'altered' : 'none'
  rmSync(markOf(file), { force: true })
  return state
}

/** Size and time in nanoseconds. */
const form = /^\d+ \d{19}\n$/

const describeFile = (file: string): string | undefined => {
  const found = statSync(file, { bigint: true, throwIfNoEntry: false })
  // A write-ahead log that was not taken over yet belongs to the file too.
  if (!found?.size || statSync(`${file}-wal`, { throwIfNoEntry: false })?.size) {
    return undefined
  }
  return `${found.size} ${found.mtimeNs}\n`
}
