import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { readRoomIds } from '../../apps/cli/src/adopt/read-room-ids.js'
import { readAccounts } from '../../apps/cli/src/erase/read-accounts.js'
import { adoptFiles, eraseFiles } from './manual-inputs.js'

const writeList = (content: string): string => {
  const directory = mkdtempSync(join(tmpdir(), 'room-ledger-list-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  writeFileSync(join(directory, 'list'), content)
  return join(directory, 'list')
}

it.each(eraseFiles)('erase still reads %j', async (content) => {
  expect(await readAccounts(writeList(content))).toMatchObject([{ account: 'anna' }, { account: 'ben' }])
})

it.each(adoptFiles)('adopt still reads %j', async (content) => {
  expect(await readRoomIds(writeList(content))).toEqual(['show-1', 'show-2'])
})
