import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { readLines, readRecords, type InputRecord } from '../src/import/read-records.js'
import { scaleCaseCount } from '../../../test/support/runner/random-cases.js'

let directory: string
let file: string
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'room-ledger-lines-'))
  file = join(directory, 'lines')
})
afterAll(() => rmSync(directory, { recursive: true, force: true }))

const writeAndReadLines = async (content: Buffer | string, from = { bytes: 0, lines: 0 }): Promise<InputRecord[]> => {
  writeFileSync(file, content)
  const lines: InputRecord[] = []
  for await (const line of readLines(file, from)) {
    lines.push(line)
  }
  return lines
}
const maxLineBytes = 2 * 1024 * 1024

describe('reading a file line by line', () => {
  it('returns every line unchanged and can resume after any line', async () => {
    const text = fc.oneof(
      fc.string({ unit: 'grapheme' }).filter((line) => !/[\n\r\uFEFF]/.test(line)),
      // These lengths are close to the chunk size in which the file is read.
      fc.integer({ min: 262_140, max: 262_148 }).map((length) => 'é'.repeat(length / 2)),
    )
    await fc.assert(
      fc.property(
        fc.array(text, { minLength: 1, maxLength: 8 }),
        fc.constantFrom('\n', '\r\n'),
        fc.boolean(),
        fc.boolean(),
        async (texts, lineEnding, hasFinalLineEnding, hasBom) => {
          const content = (hasBom ? '\uFEFF' : '') + texts.join(lineEnding) + (hasFinalLineEnding ? lineEnding : '')
          const lines = await writeAndReadLines(content)
          // Text after the last line break counts as a line only if it is not empty. A byte order mark counts as text.
          const endsEmpty = !hasFinalLineEnding && texts.at(-1) === '' && !(hasBom && texts.length === 1)
          expect(lines.map((line) => line.text)).toEqual(endsEmpty ? texts.slice(0, -1) : texts)
          expect(lines.map(({ number }) => number)).toEqual(lines.map((_, index) => index + 1))
          expect(lines.at(-1)?.end ?? 0).toBe(Buffer.byteLength(content))
          for (const [index, line] of lines.entries()) {
            const rest = await writeAndReadLines(content, { bytes: line.end, lines: line.number })
            expect(rest).toEqual(lines.slice(index + 1))
          }
        },
      ),
      { numRuns: scaleCaseCount(60) },
    )
  })

  it('returns a line at the size limit in full, and truncates and flags a longer line', async () => {
    const lines = await writeAndReadLines(`${'a'.repeat(maxLineBytes)}\n${'b'.repeat(maxLineBytes + 1)}\nlast`)
    expect(lines.map(({ text, why }) => [text.length, why])).toEqual([
      [maxLineBytes, undefined],
      [1_000, `the line is longer than ${maxLineBytes} bytes`],
      [4, undefined],
    ])
  })

  it('names the cause if a line is UTF-16 without a byte order mark', async () => {
    const [line] = await writeAndReadLines(Buffer.from('{"body":{}}\r\n', 'utf16le'))
    expect(line.why).toContain('UTF-16 without a byte order mark')
  })

  it('flags a line with invalid UTF-8 and continues with the next', async () => {
    const lines = await writeAndReadLines(Buffer.concat([Buffer.from('one\n'), Buffer.from([0xff, 0xfe, 0x41, 0x0a]), Buffer.from('two')]))
    expect(lines.map(({ text, why }) => [text, why])).toEqual([
      ['one', undefined],
      ['\uFFFD\uFFFDA', 'the line is not valid UTF-8'],
      ['two', undefined],
    ])
  })
})

it('reports the end offset of each object in an array, so that an import can track its progress', async () => {
  writeFileSync(file, '[{"a":"é"},\n {"b":2}]')
  const records = await Array.fromAsync(await readRecords(file, { bytes: 0, lines: 0 }))
  expect(records.map(({ text, end }) => [text, end])).toEqual([
    ['{"a":"é"}', 11],
    ['{"b":2}', 21],
  ])
})
