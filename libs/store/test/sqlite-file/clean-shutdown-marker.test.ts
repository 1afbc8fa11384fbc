import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { consumeCleanShutdownMarker, writeCleanShutdownMarker } from '../../src/sqlite-file/clean-shutdown-marker.js'

describe('the clean shutdown marker', () => {
  let directory: string
  let file: string
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'room-ledger-mark-'))
    file = join(directory, 'derived.db')
    writeFileSync(file, 'content')
  })
  afterEach(() => rmSync(directory, { recursive: true }))

  it('reports an unchanged database file as intact, and is deleted after it is read', () => {
    writeCleanShutdownMarker(file)
    expect(consumeCleanShutdownMarker(file)).toBe('intact')
    expect(consumeCleanShutdownMarker(file)).toBe('none')
  })

  it.each([
    ['has the same length', 'CONTENT'],
    ['is longer', 'content, and more'],
    ['is empty', ''],
  ])('reports a modified file as altered if it %s', (_, text) => {
    writeCleanShutdownMarker(file)
    writeFileSync(file, text)
    expect(consumeCleanShutdownMarker(file)).toBe('altered')
  })

  it('reports a deleted file as altered', () => {
    writeCleanShutdownMarker(file)
    rmSync(file)
    expect(consumeCleanShutdownMarker(file)).toBe('altered')
  })

  it('is ignored if it has the checksum-based format of an older release', () => {
    writeFileSync(`${file}-seal`, '7 2418699506\n')
    expect(consumeCleanShutdownMarker(file)).toBe('none')
  })

  it('reports a copy of the database as intact if the copy preserves the modification time', () => {
    writeCleanShutdownMarker(file)
    const copy = join(directory, 'copy.db')
    for (const suffix of ['', '-seal']) {
      cpSync(file + suffix, copy + suffix, { preserveTimestamps: true })
    }
    expect(consumeCleanShutdownMarker(copy)).toBe('intact')
  })

  it('reports the file as altered, and writes no new marker, if the write-ahead log is not empty', () => {
    writeCleanShutdownMarker(file)
    writeFileSync(`${file}-wal`, 'rows')
    expect(consumeCleanShutdownMarker(file)).toBe('altered')
    writeCleanShutdownMarker(file)
    expect(consumeCleanShutdownMarker(file)).toBe('none')
  })
})
