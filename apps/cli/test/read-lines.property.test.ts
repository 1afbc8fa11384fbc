import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { readLines, readRecords, type InputRecord } from '../src/import/read-records.js'
import { casesOf } from '../../../test/support/random-cases.js'

let folder: string
let file: string
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'room-ledger-lines-'))
  file = join(folder, 'lines')
})
afterAll(() => rmSync(folder, { recursive: true, force: true }))

const linesOf = async (content: Buffer | string, from = { bytes: 0, lines: 0 }): Promise<InputRecord[]> => {
  writeFileSync(file, content)
  const lines: InputRecord[] = []
  for await (const line of readLines(file, from)) {
    lines.push(line)
  }
  return lines
}
const limit = 2 * 1024 * 1024

describe('reading a file line by line', () => {
  it('given any texts, then each comes as it was, and from any line on the rest comes', async () => {
    const text = fc.oneof(
      fc.string({ unit: 'grapheme' }).filter((each) => !/[\n\r\uFEFF]/.test(each)),
      // Around the size in which the file is read.
      fc.integer({ min: 262_140, max: 262_148 }).map((length) => 'é'.repeat(length / 2)),
    )
    await fc.assert(
      fc.asyncProperty(
        fc.array(text, { minLength: 1, maxLength: 8 }),
        fc.constantFrom('\n', '\r\n'),
        fc.boolean(),
        fc.boolean(),
        async (texts, end, ends, marked) => {
          const content = (marked ? '\uFEFF' : '') + texts.join(end) + (ends ? end : '')
          const lines = await linesOf(content)
          // Behind the last line end there is a line if there is anything; the mark is something.
          const endsEmpty = !ends && texts.at(-1) === '' && !(marked && texts.length === 1)
          expect(lines.map((line) => line.text)).toEqual(endsEmpty ? texts.slice(0, -1) : texts)
          expect(lines.map(({ number }) => number)).toEqual(lines.map((_, index) => index + 1))
          expect(lines.at(-1)?.end ?? 0).toBe(Buffer.byteLength(content))
          for (const [index, line] of lines.entries()) {
            const rest = await linesOf(content, { bytes: line.end, lines: line.number })
            expect(rest).toEqual(lines.slice(index + 1))
          }
        },
      ),
      { numRuns: casesOf(60) },
    )
  })

  it('given a line at the limit and one beyond, then the first comes whole, and of the other its beginning and why', async () => {
    const lines = await linesOf(`${'a'.repeat(limit)}\n${'b'.repeat(limit + 1)}\nlast`)
    expect(lines.map(({ text, why }) => [text.length, why])).toEqual([
      [limit, undefined],
      [1_000, `the line is longer than ${limit} bytes`],
      [4, undefined],
    ])
  })

  it('given bytes that are no text, then that line says why, and the next comes', async () => {
    const lines = await linesOf(Buffer.concat([Buffer.from('one\n'), Buffer.from([0xff, 0xfe, 0x41, 0x0a]), Buffer.from('two')]))
    expect(lines.map(({ text, why }) => [text, why])).toEqual([
      ['one', undefined],
      ['\uFFFD\uFFFDA', 'the line is not valid UTF-8'],
      ['two', undefined],
    ])
  })
})

it('given objects in an array, then each says at which byte it ends: the progress of an import is counted by that', async () => {
  writeFileSync(file, '[{"a":"é"},\n {"b":2}]')
  const records = await Array.fromAsync(await readRecords(file, { bytes: 0, lines: 0 }))
  expect(records.map(({ text, end }) => [text, end])).toEqual([
    ['{"a":"é"}', 11],
    ['{"b":2}', 21],
  ])
})
