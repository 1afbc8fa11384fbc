import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import * as fc from 'fast-check'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { readRecords } from '../src/import/read-records.js'
import { fingerprintFile } from '../src/common/read-text.js'
import { scaleCaseCount } from '../../../test/support/runner/random-cases.js'

let directory: string
let file: string
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'room-ledger-records-'))
  file = join(directory, 'past.json')
})
afterAll(() => rmSync(directory, { recursive: true, force: true }))

const read = async (content: string | Buffer, from = { bytes: 0, lines: 0 }) => {
  writeFileSync(file, content)
  return Array.fromAsync(await readRecords(file, from))
}
const readValues = async (content: string | Buffer): Promise<unknown[]> =>
  (await read(content)).filter(({ text }) => text.trim() !== '').map(({ text }) => JSON.parse(text))

const records = [{ a: 'Größe "}{][\\' }, { Metadata: [{ Key: 'events' }], b: { c: [[1], {}] } }, { d: 144 }]
const compactRecords = records.map((record) => JSON.stringify(record))
const prettyRecords = records.map((record) => JSON.stringify(record, null, 2))
const cloudWatch = { searchedLogStreams: [{ x: 1 }], events: records, nextToken: '"}', more: [{ y: [{}] }] }

describe('readRecords', () => {
  const formats: [string, string | Buffer][] = [
    ['one object per line', compactRecords.join('\n')],
    ['blank lines and CRLF', `\r\n\r\n${compactRecords.join('\r\n\r\n')}\r\n\r\n`],
    ['a byte order mark', `\uFEFF${compactRecords.join('\n')}`],
    ['concatenated parts that each have a byte order mark', compactRecords.map((line) => `\uFEFF${line}\n`).join('')],
    ['CR line endings', compactRecords.join('\r')],
    ['NEL line endings', `${compactRecords.join('\u0085')}\u0085`],
    ['NEL and LF line endings', compactRecords.join('\u0085\n')],
    ['UTF-16 encoding', Buffer.from(`\uFEFF${compactRecords.join('\r\n')}`, 'utf16le')],
    ['big-endian UTF-16 encoding', Buffer.from(`\uFEFF${prettyRecords.join('\r\n')}`, 'utf16le').swap16()],
    ['gzip compression', gzipSync(compactRecords.join('\n'))],
    ['several gzip members with byte order marks', Buffer.concat(compactRecords.map((line) => gzipSync(`\uFEFF${line}\n`)))],
    ['an array on one line', JSON.stringify(records)],
    ['a pretty-printed array', `\uFEFF${JSON.stringify(records, null, 2)}\n`],
    ['a comment before a pretty-printed array', `# exported {today}\n${JSON.stringify(records, null, 2)}`],
    ['comments around an array with one object per line', `// "start\r\n[\r\n${compactRecords.join(',\r\n')}\r\n]\r\n# end`],
    ['a gzipped array', gzipSync(JSON.stringify(records, null, '\t'))],
    ['one array per line', compactRecords.map((line) => `[${line}]`).join('\n')],
    ['pretty-printed objects', prettyRecords.join('\n')],
    ['objects without separators', compactRecords.join('')],
    ['CloudWatch filter-log-events output', JSON.stringify(cloudWatch, null, 4)],
    [
      'CloudWatch subscription messages',
      records.map((record) => JSON.stringify({ messageType: 'DATA_MESSAGE', logEvents: [record] })).join(''),
    ],
    ['an API response that has an items array', JSON.stringify({ total: 3, items: records, next: null }, null, 2)],
    ['CloudWatch output inside an array', JSON.stringify([cloudWatch].map((output) => ({ ...output })))],
  ]
  it.each(formats)('reads a file with %s and can resume after any record', async (_format, content) => {
    expect(await readValues(content)).toEqual(records)
    const allRecords = await read(content)
    for (const [index, { end: bytes, number: lines }] of allRecords.entries()) {
      expect(await read(content, { bytes, lines })).toEqual(allRecords.slice(index + 1))
    }
    expect((await fingerprintFile(file)).bytes).toBeGreaterThanOrEqual(allRecords.at(-1)!.end)
  })

  it('reads the elements of any array of objects, regardless of indentation', async () => {
    const object = fc.dictionary(fc.string(), fc.jsonValue({ maxDepth: 3 }), { noNullPrototype: true })
    await fc.assert(
      fc.property(fc.array(object, { minLength: 1 }), fc.constantFrom(undefined, 1), async (objects, indent) => {
        const text = JSON.stringify(objects, null, indent)
        expect(await readValues(text)).toEqual(JSON.parse(text))
      }),
      { numRuns: scaleCaseCount(100) },
    )
  })

  it('reads objects that span chunk boundaries', async () => {
    const manyRecords = Array.from({ length: 9_000 }, (_, n) => ({ n, text: 'é'.repeat(n % 90) }))
    expect(await readValues(JSON.stringify(manyRecords))).toEqual(manyRecords)
  })
})

it.each([
  ['a truncated array', JSON.stringify(records).slice(0, -1), 'is truncated'],
  ['a truncated object', prettyRecords.join('\n').slice(0, -2), 'is truncated'],
  ['text between objects', `${prettyRecords[1]}\nERROR\n${prettyRecords[0]}`, 'contains something other than JSON objects at byte'],
  ['a title before an array', `Callbacks\n\n[\n${compactRecords.join(',\n')}\n]`, 'tail -n +3 '],
  ['a title before pretty-printed objects', `Callbacks\n${prettyRecords.join('\n')}`, 'tail -n +2 '],
  ['an extra closing bracket', `${prettyRecords[1]}]`, 'has an unmatched closing bracket'],
])('rejects the entire file if it contains %s', async (_description, content, message) => {
  await expect(read(content)).rejects.toThrow(message)
})

it.each([
  ['a truncated first line', `${compactRecords[0]!.slice(0, -1)}\n${compactRecords[1]}\n`],
  ['a comment and a broken line', `# exported\n${compactRecords[0]}\n{"a":\n${compactRecords[1]}\n`],
  ['a first line that is not JSON', `started\n${compactRecords[1]}\n`],
  ['lines that start with a timestamp', `2026-03-01T10:00:00Z ${compactRecords[0]}\n2026-03-01T10:00:00Z ${compactRecords[1]}\n`],
])('falls back to reading line by line for a file with %s', async (_description, content) => {
  expect((await read(content)).map(({ text }) => text)).toEqual(content.trimEnd().split('\n'))
})

it.each([
  ['425a6839', 'bunzip2 -c'],
  ['504b0304', 'unzip -p'],
  ['28b52ffd', 'zstd -dc'],
])('rejects a file with the magic number %s and suggests decompressing it with "%s"', async (magicNumber, command) => {
  writeFileSync(file, Buffer.from(magicNumber, 'hex'))
  await expect(fingerprintFile(file)).rejects.toThrow(`${command} ${file} > ${file}.ndjson`)
})

it('rejects a truncated gzip file', async () => {
  writeFileSync(file, gzipSync(compactRecords.join('\n')).subarray(0, -12))
  await expect(fingerprintFile(file)).rejects.toThrow('cannot be read')
})
