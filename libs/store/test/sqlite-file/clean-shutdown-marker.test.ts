import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { consumeCleanShutdownMarker, writeCleanShutdownMarker } from '../../src/sqlite-file/clean-shutdown-marker.js'

describe('the mark of a clean shutdown', () => {
  let folder: string
  let file: string
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'room-ledger-mark-'))
    file = join(folder, 'derived.db')
    writeFileSync(file, 'content')
  })
  afterEach(() => rmSync(folder, { recursive: true }))

  it('given a file that is as it was closed, when taken, then it is intact, and the mark is gone', () => {
    writeCleanShutdownMarker(file)
    expect(consumeCleanShutdownMarker(file)).toBe('intact')
    expect(consumeCleanShutdownMarker(file)).toBe('none')
  })

  it.each([
    ['of the same length', 'CONTENT'],
    ['longer', 'content, and more'],
    ['empty', ''],
  ])('given a file that was altered since and is %s, then it says so', (_, text) => {
    writeCleanShutdownMarker(file)
    writeFileSync(file, text)
    expect(consumeCleanShutdownMarker(file)).toBe('altered')
  })

  it('given a file that was deleted since, then it is altered', () => {
    writeCleanShutdownMarker(file)
    rmSync(file)
    expect(consumeCleanShutdownMarker(file)).toBe('altered')
  })

  it('given a mark with the checksum that release 9db1f1e wrote, then it says nothing of the file', () => {
    writeFileSync(`${file}-seal`, '7 2418699506\n')
    expect(consumeCleanShutdownMarker(file)).toBe('none')
  })

  it('given a file that was copied with its times, then it is intact', () => {
    writeCleanShutdownMarker(file)
    const copy = join(folder, 'copy.db')
    for (const suffix of ['', '-seal']) {
      cpSync(file + suffix, copy + suffix, { preserveTimestamps: true })
    }
    expect(consumeCleanShutdownMarker(copy)).toBe('intact')
  })

  it('given a write-ahead log with content beside it, then it gets no mark, and an earlier mark does not count', () => {
    writeCleanShutdownMarker(file)
    writeFileSync(`${file}-wal`, 'rows')
    expect(consumeCleanShutdownMarker(file)).toBe('altered')
    writeCleanShutdownMarker(file)
    expect(consumeCleanShutdownMarker(file)).toBe('none')
  })
})
