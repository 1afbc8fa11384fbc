import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { readRoomIds } from '../src/adopt/read-room-ids.js'
import { readAccounts } from '../src/erase/read-accounts.js'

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

const writeList = (content: string): string => {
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
