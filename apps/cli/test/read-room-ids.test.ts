import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { formatCsvRow } from '#formats'
import { readRoomIds } from '../src/adopt/read-room-ids.js'

let folder: string
beforeAll(() => void (folder = mkdtempSync(join(tmpdir(), 'room-ledger-ids-'))))
afterAll(() => rmSync(folder, { recursive: true, force: true }))
const idsIn = (content: string | Buffer): Promise<readonly string[]> => {
  const file = join(folder, 'rooms')
  writeFileSync(file, content)
  return readRoomIds(file)
}

const rows = (delimiter: string, end = '\n'): string =>
  ['room id,name', 'show-1,Morning', '0042,"Eve, ning"'].join(end).replaceAll(/,(?! )/g, delimiter)
it.each<[string, string | Buffer]>([
  ['one a line', 'show-1\n0042\n'],
  ['with comments, blank lines and CR LF', '\uFEFF# mine\r\n\r\n show-1 \r\nshow-1\r\n0042'],
  ['with CR', 'show-1\r0042\r'],
  ['with NEL', 'show-1\u00850042\u0085'],
  ['quoted', '"show-1"\n"0042"\n'],
  ['quoted under a title', '"roomId"\r\n"show-1"\r\n"0042"\r\n'],
  ['under a title', 'Room ID\nshow-1\n0042'],
  ['a table', rows(',')],
  ['a table without titles', 'show-1,Morning\n0042,Evening\n'],
  ['a table with semicolons', rows(';')],
  ['a table with tabs, in UTF-16', Buffer.from(`\uFEFF${rows('\t', '\r\n')}`, 'utf16le')],
  ['a table with empty rows', `${rows(',', '\r\n')}\r\n,\r\n\r\n`],
  ['a table with a cell of several lines', 'id,text\nshow-1,"a\nb"\n0042,c\n'],
  [
    'a CSV of ours',
    [
      ['roomId', 'life'],
      ['show-1', 1],
      ['0042', 2],
    ]
      .map(formatCsvRow)
      .join(''),
  ],
])('given room ids %s, then they are read as they are', async (_how, content) => {
  expect(await idsIn(content)).toEqual(['show-1', '0042'])
})

it('given ids with commas and quotes in a list, then each is its line', async () => {
  expect(await idsIn('a,b\n"c\nd;e\n')).toEqual(['a,b', '"c', 'd;e'])
  expect(await idsIn('a,b')).toEqual(['a,b'])
})

it.each(['', '\n# none\n'])('given no id in %j, then the file is refused', async (content) => {
  await expect(idsIn(content)).rejects.toThrow('holds no room id')
})
