import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import * as fc from 'fast-check'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { readRecords } from '../src/import/read-records.js'
import { fingerprintFile } from '../src/import/read-text.js'
import { casesOf } from '../../../test/support/random-cases.js'

let folder: string
let file: string
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'room-ledger-records-'))
  file = join(folder, 'past.json')
})
afterAll(() => rmSync(folder, { recursive: true, force: true }))

const read = async (content: string | Buffer, from = { bytes: 0, lines: 0 }) => {
  writeFileSync(file, content)
  return Array.fromAsync(await readRecords(file, from))
}
const valuesIn = async (content: string | Buffer): Promise<unknown[]> =>
  (await read(content)).filter(({ text }) => text.trim() !== '').map(({ text }) => JSON.parse(text))

const records = [{ a: 'Größe "}{][\\' }, { Metadata: [{ Key: 'events' }], b: { c: [[1], {}] } }, { d: 144 }]
const inLines = records.map((record) => JSON.stringify(record))
const pretty = records.map((record) => JSON.stringify(record, null, 2))
const cloudWatch = { searchedLogStreams: [{ x: 1 }], events: records, nextToken: '"}', more: [{ y: [{}] }] }

describe('a file of JSON objects, however it is written', () => {
  const ways: [string, string | Buffer][] = [
    ['one a line', inLines.join('\n')],
    ['with blank lines and CR LF', `\r\n\r\n${inLines.join('\r\n\r\n')}\r\n\r\n`],
    ['with a byte order mark', `\uFEFF${inLines.join('\n')}`],
    ['files with byte order marks, one behind the other', inLines.map((line) => `\uFEFF${line}\n`).join('')],
    ['with CR', inLines.join('\r')],
    ['with NEL', `${inLines.join('\u0085')}\u0085`],
    ['with NEL and LF', inLines.join('\u0085\n')],
    ['in UTF-16', Buffer.from(`\uFEFF${inLines.join('\r\n')}`, 'utf16le')],
    ['in UTF-16 with the high byte first', Buffer.from(`\uFEFF${pretty.join('\r\n')}`, 'utf16le').swap16()],
    ['in gzip', gzipSync(inLines.join('\n'))],
    ['in several parts of gzip, with a mark', Buffer.concat(inLines.map((line) => gzipSync(`\uFEFF${line}\n`)))],
    ['an array in a line', JSON.stringify(records)],
    ['an array, printed', `\uFEFF${JSON.stringify(records, null, 2)}\n`],
    ['an array in gzip', gzipSync(JSON.stringify(records, null, '\t'))],
    ['an array a line', inLines.map((line) => `[${line}]`).join('\n')],
    ['objects over several lines', pretty.join('\n')],
    ['objects without anything between', inLines.join('')],
    ['filter-log-events of CloudWatch', JSON.stringify(cloudWatch, null, 4)],
    ['subscriptions of CloudWatch', records.map((record) => JSON.stringify({ messageType: 'DATA_MESSAGE', logEvents: [record] })).join('')],
    ['a list under another name, as APIs answer', JSON.stringify({ total: 3, items: records, next: null }, null, 2)],
    ['the same in an array', JSON.stringify([cloudWatch].map((all) => ({ ...all })))],
  ]
  it.each(ways)('given %s, then each is read, and from any of them on the rest', async (_way, content) => {
    expect(await valuesIn(content)).toEqual(records)
    const all = await read(content)
    for (const [index, { end: bytes, number: lines }] of all.entries()) {
      expect(await read(content, { bytes, lines })).toEqual(all.slice(index + 1))
    }
    expect((await fingerprintFile(file)).bytes).toBeGreaterThanOrEqual(all.at(-1)!.end)
  })

  it('given any objects, then an array of them is read as its elements, however it is printed', async () => {
    const object = fc.dictionary(fc.string(), fc.jsonValue({ maxDepth: 3 }), { noNullPrototype: true })
    await fc.assert(
      fc.asyncProperty(fc.array(object, { minLength: 1 }), fc.constantFrom(undefined, 1), async (objects, indent) => {
        const text = JSON.stringify(objects, null, indent)
        expect(await valuesIn(text)).toEqual(JSON.parse(text))
      }),
      { numRuns: casesOf(100) },
    )
  })

  it('given an array of more than a piece, then objects are whole across the bounds', async () => {
    const many = Array.from({ length: 9_000 }, (_, n) => ({ n, text: 'é'.repeat(n % 90) }))
    expect(await valuesIn(JSON.stringify(many))).toEqual(many)
  })
})

it.each([
  ['an array that is cut off', JSON.stringify(records).slice(0, -1), 'is cut off'],
  ['an object that is cut off', pretty.join('\n').slice(0, -2), 'is cut off'],
  ['text between objects', `${pretty[1]}\nERROR\n${pretty[0]}`, 'has something else than objects at byte'],
  ['a bracket too many', `${pretty[1]}]`, 'closes a bracket'],
])('given %s, then the whole file is refused', async (_what, content, why) => {
  await expect(read(content)).rejects.toThrow(why)
})

it.each([
  ['a first line that is cut off', `${inLines[0]!.slice(0, -1)}\n${inLines[1]}\n`],
  ['a first line of text', `started\n${inLines[1]}\n`],
  ['lines with a time in front', `2026-03-01T10:00:00Z ${inLines[0]}\n2026-03-01T10:00:00Z ${inLines[1]}\n`],
])('given %s, then it is read by lines', async (_what, content) => {
  expect((await read(content)).map(({ text }) => text)).toEqual(content.trimEnd().split('\n'))
})

it.each([
  ['425a6839', 'bunzip2 -c'],
  ['504b0304', 'unzip -p'],
  ['28b52ffd', 'zstd -dc'],
])('given a file that begins with %s, then it is refused with the command that unpacks it', async (beginning, command) => {
  writeFileSync(file, Buffer.from(beginning, 'hex'))
  await expect(fingerprintFile(file)).rejects.toThrow(`${command} ${file} > ${file}.ndjson`)
})

it('given a gzip file that is cut off, then it is refused', async () => {
  writeFileSync(file, gzipSync(inLines.join('\n')).subarray(0, -12))
  await expect(fingerprintFile(file)).rejects.toThrow('cannot be read')
})
