import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { readRoomIds } from '../src/adopt/read-room-ids.js'
import { readAccounts } from '../src/lists/read-accounts.js'

/** Files for `erase --file` that list anna and ben: one account per line, JSON, or a table with a column named `account` or `user id`. */
export const eraseFiles = [
  'anna\nben\n',
  '["anna", "ben"]',
  '[{"account": "anna", "approvedBy": "mia"}, {"account": "ben", "approvedBy": "mia"}]',
  'Owner;Account\r\nmia;anna\r\nmia;ben\r\n',
  ...['account,approved by', 'account,requested by', 'user id,handler', 'user id,username', '账号,处理人'].map(
    (header) => `${header}\nanna,mia\nben,mia\n`,
  ),
]

/** Files for `adopt` that list show-1 and show-2. */
export const adoptFiles = [
  '# Open rooms\nshow-1\nshow-2\n',
  '["show-1", "show-2"]',
  'show-1,Morning\nshow-2,Evening\n',
  'sep=;\nname;room id\nMorning;show-1\n# Closed;show-3\nEvening;show-2\n',
]

const writeList = (content: string | Buffer): string => {
  const directory = mkdtempSync(join(tmpdir(), 'room-ledger-list-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  writeFileSync(join(directory, 'list'), content)
  return join(directory, 'list')
}

it.each(eraseFiles)('erase reads %j', async (content) => {
  expect(await readAccounts(writeList(content))).toMatchObject([{ account: 'anna' }, { account: 'ben' }])
})

it.each(adoptFiles)('adopt reads %j', async (content) => {
  expect(await readRoomIds(writeList(content))).toEqual(['show-1', 'show-2'])
})

/** The GBK bytes of the Chinese words for room number, data subject, note, and morning. */
const gbk = { roomNumber: '\xB7\xBF\xBC\xE4\xBA\xC5', subject: '\xD6\xF7\xCC\xE5', note: '\xB1\xB8\xD7\xA2', morning: '\xD4\xE7\xBC\xE4' }
const writeBytes = (bytes: string): string => writeList(Buffer.from(bytes, 'latin1'))

it.each([`room id,${gbk.note}\nshow-1,ok\nshow-2,${gbk.morning}\n`, `room,${gbk.note}\nshow-1,2026-03-01\nshow-2,\n`])(
  'adopt reads the ASCII IDs of a table in a Windows code page (case %#)',
  async (bytes) => {
    expect(await readRoomIds(writeBytes(bytes))).toEqual(['show-1', 'show-2'])
  },
)

it.each([
  [`room,${gbk.note}\nshow-1,${gbk.morning}\nshow-2,\n`, ['show-1', 'show-2']],
  [`show-1,${gbk.morning}\nshow-2,${gbk.morning}\n`, ['show-1', 'show-2']],
  [`${gbk.note},${gbk.roomNumber},${gbk.note}\n1,show-1,${gbk.morning}\n2,show-2,2026-03-01\n`, ['show-1', 'show-2']],
  [`${gbk.note},${gbk.roomNumber}\nanna,${gbk.morning}\n`, ['早间']],
  [`${gbk.roomNumber},${gbk.note}\n${gbk.morning},anna\n`, ['早间']],
  [`id,${gbk.roomNumber}\n1,${gbk.morning}\n`, ['早间']],
  [`id,room${gbk.roomNumber.slice(-2)}\n1,show-1\n`, ['show-1']],
])('adopt needs --encoding if unreadable text could be the IDs or the name of their column (case %#)', async (bytes, roomIds) => {
  await expect(readRoomIds(writeBytes(bytes))).rejects.toThrow(/cannot be read.*--encoding/)
  expect(await readRoomIds(writeBytes(bytes), 'gbk')).toEqual(roomIds)
})

it.each([
  `${gbk.roomNumber}\nshow-1\n`,
  `id,${gbk.roomNumber}\n1,show-1\n`,
  `No,${gbk.roomNumber}\n1,show-1\n`,
  `${gbk.note},${gbk.roomNumber}\nanna,show-1\nben,show-2\n`,
])('adopt rejects a table whose IDs may be under an unreadable name (case %#)', (bytes) =>
  expect(readRoomIds(writeBytes(bytes))).rejects.toThrow(/of line 1 cannot be read.*"CSV UTF-8"/),
)

it.each(['account;Begr\xFCndung\nanna;Art. 17\nben;Art. 17\n', `account,${gbk.note}\nanna,2026-03-01\nben,2026-03-02 10:00\n`])(
  'erase reads the ASCII accounts of a table in a Windows code page (case %#)',
  async (bytes) => {
    expect(await readAccounts(writeBytes(bytes))).toMatchObject([{ account: 'anna' }, { account: 'ben' }])
  },
)

it.each(['anna', gbk.morning])(
  'erase needs --column if a column with an unreadable name could have the data subjects (case %#)',
  async (subject) => {
    const file = writeBytes(`account,${gbk.subject}\nmia,${subject}\n`)

    await expect(readAccounts(file)).rejects.toThrow(/Column 2 of line 1 cannot be read.*--column.*"CSV UTF-8"/)
    expect(await readAccounts(file, { column: 'account' })).toMatchObject([{ account: 'mia' }])
  },
)

it('reads the accounts of a UTF-8 table that has a replacement character in another column', async () => {
  expect(await readAccounts(writeList('account,note\n安娜,Caf\uFFFD\n'))).toMatchObject([{ account: '安娜' }])
  await expect(readAccounts(writeList('account,note\nm\uFFFDller,x\n'))).rejects.toThrow('is not valid UTF-8')
})

it('names the cause if a list is UTF-16 without a byte order mark', async () => {
  await expect(readRoomIds(writeList(Buffer.from('show-1\n', 'utf16le')))).rejects.toThrow('UTF-16 without a byte order mark')
})
