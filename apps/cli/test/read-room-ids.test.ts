import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { formatCsvRow } from '#formats'
import { readRoomIds } from '../src/adopt/read-room-ids.js'

let directory: string
beforeAll(() => void (directory = mkdtempSync(join(tmpdir(), 'room-ledger-ids-'))))
afterAll(() => rmSync(directory, { recursive: true, force: true }))
const readIdsFrom = (content: string | Buffer): Promise<readonly string[]> => {
  const file = join(directory, 'rooms')
  writeFileSync(file, content)
  return readRoomIds(file)
}

const buildTable = (delimiter: string, lineEnding = '\n'): string =>
  ['room id,name', 'show-1,Morning', '0042,"Eve, ning"'].join(lineEnding).replaceAll(/,(?! )/g, delimiter)
it.each<[string, string | Buffer]>([
  ['a list with one per line', 'show-1\n0042\n'],
  ['a list with comments, blank lines, and CRLF', '\uFEFF# mine\r\n\r\n show-1 \r\nshow-1\r\n0042'],
  ['a list with CR line endings', 'show-1\r0042\r'],
  ['a list with NEL line endings', 'show-1\u00850042\u0085'],
  ['a quoted list', '"show-1"\n"0042"\n'],
  ['a quoted list with a header', '"roomId"\r\n"show-1"\r\n"0042"\r\n'],
  ['a list with a header', 'Room ID\nshow-1\n0042'],
  ['a table', buildTable(',')],
  ['a table without a header', 'show-1,Morning\n0042,Evening\n'],
  ['a table in Windows-1252', Buffer.from('room id;name\r\nshow-1;Café\r\n0042;Größe\r\n', 'latin1')],
  ['a table in GBK', Buffer.from('\xC3\xFB\xB3\xC6,room id\r\n\xD4\xE7,show-1\r\n\xCD\xED,0042\r\n', 'latin1')],
  ['a table with row numbers in an id column', 'id,room,owner\n1,show-1,anna\n2,0042,ben\n'],
  ['a table with row numbers in a # column', '#,room\n1,show-1\n2,0042\n'],
  ['JSON with row numbers', '[{"id": 1, "room": "show-1"}, {"id": 2, "room": "0042"}]'],
  ['a table with two header rows', 'Values,,\nid,room,owner\n1,show-1,anna\n2,0042,ben\n'],
  ['a table with semicolons', buildTable(';')],
  ['a table with tabs, in UTF-16', Buffer.from(`\uFEFF${buildTable('\t', '\r\n')}`, 'utf16le')],
  ['a table with empty rows', `${buildTable(',', '\r\n')}\r\n,\r\n\r\n`],
  ['a Markdown code block', '```csv\nshow-1\n0042\n```\n'],
  ['a JSON array', '["show-1", "0042"]'],
  ['a pretty-printed JSON array after a comment', '# rooms\n[\n  "show-1",\n  "0042"\n]\n'],
  ['a JSON array of objects', '[{"id": 1, "roomId": "show-1"}, {"id": 2, "roomId": "0042"}]'],
  ['a vendor response', '{"ErrorCode": 0, "Response": {"Next": "", "RoomList": [{"RoomId": "show-1"}, {"RoomId": "0042"}]}}'],
  ['one JSON object per line', '{"room_id": "show-1"}\n{"room_id": "0042"}\n'],
  ['a table with a sep= line', `sep=;\r\n${buildTable(';', '\r\n')}`],
  ['a list with a sep= line', 'sep=;\nshow-1\n0042\n'],
  ['a table with title rows', `Spring\nExported 1 March, 10:00\n\n${buildTable(',')}`],
  ['a table with padded title rows', `Room IDs;\n;\n${buildTable(';')}`],
  ['a table with a title and no header', 'Spring\nshow-1,Morning\n0042,Evening\n'],
  ['a list with a title and a header', 'Spring\n\nroom id\nshow-1\n0042\n'],
  ['a list with a title', 'Rooms to adopt\nshow-1\n0042\n'],
  ['the second column of a table', 'name,Room ID\nMorning,show-1\nEvening,0042\n'],
  ['a table with a repeated header', 'room id,name\nshow-1,Morning\nroom id,name\n0042,Evening\n'],
  ['a Markdown table', '| Room ID | Name |\n|:---|---|\n| show-1 | Morning |\n| 0042 | Evening |\n'],
  ['the output of psql', ' room_id | name\n---------+------\n show-1  | Morning\n 0042    | Evening\n(2 rows)\n'],
  ['a table with text formulas', 'id,name\n="show-1",Morning\n="0042",Evening\n'],
  ['a table with a multiline cell', 'id,text\nshow-1,"a\nb"\n0042,c\n'],
  [
    'a CSV file exported by the ledger',
    [
      ['roomId', 'life'],
      ['show-1', 1],
      ['0042', 2],
    ]
      .map(formatCsvRow)
      .join(''),
  ],
])('reads room IDs unchanged from %s', async (_format, content) => {
  expect(await readIdsFrom(content)).toEqual(['show-1', '0042'])
})

it('treats each line as one ID when a file has commas and quotes but is not a table', async () => {
  expect(await readIdsFrom('a,b\n"c\nd;e\n')).toEqual(['a,b', '"c', 'd;e'])
  expect(await readIdsFrom('a,b')).toEqual(['a,b'])
})

it('does not mistake unusual room IDs for JSON, a title, or a column header', async () => {
  expect(await readIdsFrom('[vip]1\nmy room\nid\nroom\n')).toEqual(['[vip]1', 'my room', 'id', 'room'])
})

it('keeps every digit of a numeric ID in JSON', async () => {
  expect(await readIdsFrom('[144115216631667826, 7]')).toEqual(['144115216631667826', '7'])
})

it.each([
  ['["show-1", "show-2"', 'is not valid'],
  ['["show-1", null]', 'item 2 is neither'],
  ['[{"name": "Morning"}]', 'item 1 is neither'],
])('rejects the JSON %s', async (content, message) => {
  await expect(readIdsFrom(content)).rejects.toThrow(message)
})

it.each(['', '[]', 'id,room\n', 'room id,name\n', '\n# none\n'])('rejects a file with no room IDs (content: %j)', async (content) => {
  await expect(readIdsFrom(content)).rejects.toThrow('contains no room IDs')
})

it.each([
  'name,room id\nMorning,show-1\n#1 Karaoke,show-2\nEvening,show-3',
  'name,room id\nMorning,show-1\nshow-2,\nEvening,show-3',
  'name,room\nMorning,show-1\nNoon,room\nEvening,show-3',
  'name,room\nMorning,show-1\nNoon,---\nEvening,show-3',
  '# Open rooms\nshow-1,Morning\n# 2,Noon\nshow-3,Evening',
  '# Open rooms\nshow-1\n#2\nshow-3',
])('reports the row that it skips in %j', async (content) => {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  onTestFinished(() => write.mockRestore())

  expect(await readIdsFrom(content)).toEqual(['show-1', 'show-3'])
  expect(write.mock.calls.join()).toContain('Skipping line 3')
  expect(write.mock.calls.join()).not.toContain('Open rooms')
})
