import { readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs'

const getMarkerPath = (file: string): string => `${file}-seal`

/** A marker contains the file's size in bytes and its modification time in nanoseconds. */
const markerPattern = /^\d+ \d{19}\n$/

/**
 * Records the size and modification time of a closed SQLite file in a marker file next to it. SQLite does not detect changes that are made
 * to a closed file, so the next startup checks the whole file if there is no marker. Errors in writing the marker are ignored.
 */
export const writeCleanShutdownMarker = (file: string): void => {
  try {
    // Backdate the file, because a change in the next few milliseconds could otherwise get the same timestamp. Use whole seconds, because
    // copying a file may drop the fractional part.
    const backdatedSeconds = Math.floor(Date.now() / 1000) - 10
    utimesSync(file, backdatedSeconds, backdatedSeconds)
    const fingerprint = getFingerprint(file)
    if (fingerprint !== undefined) {
      writeFileSync(getMarkerPath(file), fingerprint)
    }
  } catch {
    rmSync(getMarkerPath(file), { force: true })
  }
}

/**
 * Compares a file with its marker, then deletes the marker so that an outdated marker is never used.
 *
 * @returns `altered` if the file differs, even if it is only a copy with a new modification time. Returns `none` after a crash, or if
 *   another release wrote the marker in a different format.
 */
export const consumeCleanShutdownMarker = (file: string): 'intact' | 'altered' | 'none' => {
  let marker: string
  try {
    marker = readFileSync(getMarkerPath(file), 'latin1')
  } catch {
    return 'none'
  }
  const isIntact = marker === getFingerprint(file)
  rmSync(getMarkerPath(file), { force: true })
  if (isIntact) {
    return 'intact'
  }
  return markerPattern.test(marker) ? 'altered' : 'none'
}

const getFingerprint = (file: string): string | undefined => {
  const stats = statSync(file, { bigint: true, throwIfNoEntry: false })
  // Skip a database with a non-empty write-ahead log, because the main file's size and modification time do not reflect the log's content.
  if (!stats?.size || statSync(`${file}-wal`, { throwIfNoEntry: false })?.size) {
    return undefined
  }
  return `${stats.size} ${stats.mtimeNs}\n`
}
