import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { expect, it, onTestFinished } from 'vitest'
import { readRoomIds } from '../src/adopt/read-room-ids.js'
import { readErasedAccounts } from '../src/lists/read-accounts.js'

const write = (...parts: (Buffer | string)[]): string => {
  const directory = mkdtempSync(join(tmpdir(), 'room-ledger-list-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  writeFileSync(join(directory, 'list'), Buffer.concat(parts.map((part) => Buffer.from(part))))
  return join(directory, 'list')
}
const readAccounts = (file: string, encoding?: string) => readErasedAccounts(file, { encoding })
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le')
const gbk = Object.fromEntries(
  Object.entries({ room: 'b7bfbce4bac5', account: 'd5cbbac5', anna: 'b0b2c4c8', snow: 'd0a1d1a9' }).map(([name, hex]) => [
    name,
    Buffer.from(hex, 'hex'),
  ]),
)

it('reads a GBK list with --encoding, and names that option without it', async () => {
  const [rooms, accounts] = [write(gbk.room, '\r\nlive_1\r\n'), write(gbk.account, '\r\nben\r\n', gbk.anna)]

  expect([await readRoomIds(rooms, 'gbk'), await readAccounts(accounts, 'GB2312')]).toEqual([['live_1'], ['ben', '安娜']])
  await expect(readRoomIds(rooms)).rejects.toThrow(/not valid UTF-8.*--encoding/)
  await expect(readAccounts(accounts)).rejects.toThrow(/not valid UTF-8.*--encoding/)
})

it('asks for the encoding of a name that is valid in both UTF-8 and GBK', async () => {
  await expect(readAccounts(write(gbk.snow))).rejects.toThrow('--encoding gbk')
  expect(await readAccounts(write(gbk.snow), 'gbk')).toEqual(['小雪'])
  expect(await readAccounts(write('müller\nМария\n安娜\n'))).toEqual(['müller', 'Мария', '安娜'])
})

it('lets a byte order mark overrule --encoding, and does not misread UTF-8 with it', async () => {
  for (const bytes of [utf16('\uFEFF安娜\r\n李华\r\n'), gzipSync('\uFEFF安娜\n李华')]) {
    expect(await readAccounts(write(bytes), 'gbk')).toEqual(['安娜', '李华'])
  }
  expect(await readAccounts(write(utf16('ben\r\n')), 'utf-16le')).toEqual(['ben'])
  await expect(readAccounts(write('安娜\n'), 'gbk')).rejects.toThrow('Leave out --encoding')
  await expect(readAccounts(write('ben\n'), 'chinese-excel')).rejects.toThrow('--encoding must be')
})

it.each([
  ['a line', ['host_2041\n']],
  ['a line of odd length', ['host_204\n']],
  ['a line without its end', ['host_204']],
  ['a Chinese line', ['安娜1\n']],
  ['a line between two others', ['host_2041\n', utf16('ben\r\n')]],
])('rejects a UTF-16 list to which %s was appended in UTF-8', async (_, appended) => {
  const file = write(utf16('\uFEFFhost_20417\r\n'), ...appended)

  await expect(readAccounts(file)).rejects.toThrow('has another encoding than the file')
  await expect(readRoomIds(file)).rejects.toThrow('has another encoding than the file')
})
