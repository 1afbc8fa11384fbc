import { readFileSync, readdirSync, rmSync, mkdtempSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { Inbox } from '#ledger/inbox'
import { openSqliteEventStore } from '#store/sqlite'
import { RewriteJournal } from '../../../libs/ledger/src/rewrite/rewrite-journal.js'
import { callProgram } from '../../../test/support/programs/call-program.js'
import { buildCreateCallback, buildDestroyCallback } from '../../../test/support/steps/on-air-steps.js'
import { silentLogger } from '../../../test/support/service/test-logger.js'
import { readAccounts } from '../src/lists/read-accounts.js'
import { withRawView } from '../../../test/support/fixtures/raw-view.js'

const buildOwnerChange = (roomId: string, owner: string, EventTime: number) =>
  JSON.stringify({
    CallbackCommand: 'Live.CallbackAfterChangeOwner',
    RoomId: roomId,
    OriginalOwner_Account: owner,
    CurrentOwner_Account: 'ben',
    EventTime,
  })

const createLedger = () => {
  const directory = mkdtempSync(join(tmpdir(), 'room-ledger-erase-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  return { directory, run: (...args: readonly string[]) => callProgram(args, { DATA_DIR: directory }, directory) }
}

it('erases an account from all data files while the service is stopped, and prints the result', async () => {
  const { directory, run } = createLedger()
  const findFilesContaining = (text: string) => readdirSync(directory).filter((name) => readFileSync(join(directory, name)).includes(text))
  const callbacksFile = join(directory, 'callbacks.ndjson')
  writeFileSync(callbacksFile, [buildOwnerChange('a', 'xyzzy', 1774546156000), buildOwnerChange('b', 'carla', 1774546157000)].join('\n'))
  expect(await run('import', callbacksFile)).toMatchObject({ code: 0 })
  rmSync(callbacksFile)

  const dryRun = await run('erase', 'xyzzy', '--reason', 'Asked for', '--dry-run')
  expect(JSON.parse(dryRun.stdout)).toEqual({
    rooms: 1,
    events: 1,
    mentions: { total: 0, kept: 0, items: [] },
    similarAccounts: [],
    remaining: [expect.stringContaining('Backups'), expect.stringContaining('have the file open')],
  })
  expect(await run('erase', 'xyzzy', '--reason', 'xyzzy asked')).toMatchObject({ code: 1, stderr: expect.stringContaining('--reason') })
  expect(await run('erase', 'ben', '--reason', 'x')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('in use in these rooms: a, b'),
  })
  expect(findFilesContaining('xyzzy')).not.toEqual([])

  const erasure = await run('erase', 'xyzzy', '--reason', 'Asked for')
  expect(JSON.parse(erasure.stdout)).toMatchObject({ status: 'done', rooms: 1, events: 1, reason: 'Asked for' })
  expect(findFilesContaining('xyzzy')).toEqual([])
  expect(JSON.parse((await run('erase', 'xyzzy', '--reason', 'x', '--dry-run')).stdout)).toMatchObject({ rooms: 0, events: 0 })
})

it('finishes an interrupted erasure before it drains the inbox, so that a new broadcast keeps its room ID', async () => {
  const { directory, run } = createLedger()
  const [roomId, account, time] = ['live_annabelle', 'annabelle', 1774546156000]
  const oldBroadcast = [buildCreateCallback(roomId, account, time), buildDestroyCallback(roomId, time + 1_000)]
  writeFileSync(join(directory, 'callbacks.ndjson'), oldBroadcast.map((body) => JSON.stringify(body)).join('\n'))
  await run('import', 'callbacks.ndjson')
  const receivedAt = new Date(time + 9_000).toISOString()
  const store = withRawView(await openSqliteEventStore(join(directory, 'room-ledger.db')))
  await new RewriteJournal(store, () => receivedAt).begin('e1', { account, reason: 'Asked for', by: { kind: 'apiKey', id: 'admin' } })
  await store.close()
  const inbox = new Inbox({ dataDir: directory, maxBytes: 1e6, logger: silentLogger })
  const body = JSON.stringify(buildCreateCallback(roomId, account, time + 9_000))
  await inbox.add({ sdkAppId: 1400000000, callback: { body, receivedAt, receivedFrom: '127.0.0.1' } })
  await inbox.close()

  expect(await run('erase', 'someone-else', '--reason', 'Asked for')).toMatchObject({ code: 0 })

  const reopened = withRawView(await openSqliteEventStore(join(directory, 'room-ledger.db')))
  onTestFinished(reopened.close)
  expect(await Array.fromAsync(reopened.readStream(`room-${roomId}`))).toMatchObject([{ type: 'RoomCreated', revision: 0 }])
})

it('erases the accounts listed in a file, skips an account in use, and prevents erased data from being imported again', async () => {
  const { directory, run } = createLedger()
  const changes = [
    buildOwnerChange('live_张三', 'dora', 1774546155000),
    buildOwnerChange('a', '张三', 1774546156000),
    buildOwnerChange('b', 'auth0|7', 1774546157000),
  ]
  writeFileSync(join(directory, 'callbacks.ndjson'), changes.join('\n'))
  await run('import', 'callbacks.ndjson')
  writeFileSync(join(directory, 'list.txt'), '\uFEFF张三\r\n\r\n ben \r\nauth0|7\r\n张三\r\n', 'utf16le')

  expect(await run('erase', '--file', 'list.txt', '--reason', 'For auth0|7')).toMatchObject({ code: 1, stdout: '' })
  const { code, stdout, stderr } = await run('erase', '--file', 'list.txt', '--reason', 'Restored a backup', '--mentions', 'keep')
  expect({ code, stderr }).toEqual({ code: 1, stderr: expect.stringContaining('The account on line 3 was not erased.') })
  expect(JSON.parse(stdout)).toMatchObject([
    { line: 1, status: 'done', events: 1, mentions: { total: 1, kept: 1 } },
    { line: 3, error: expect.stringContaining('in use') },
    { line: 4, status: 'done', events: 1 },
  ])
  expect((await run('import', 'callbacks.ndjson')).stdout).toMatch(/^0 recorded, 1 duplicate, .* 2 erased/)
  const preview = await run('erase', '张三', '--reason', 'x', '--mentions', 'replace', '--dry-run')
  expect(JSON.parse(preview.stdout)).toMatchObject({ mentions: { total: 1, kept: 0 }, blockers: [{ cause: 'renames-active-room' }] })
})

it.each([
  ['import', 'callbacks.ndjson', '--erased', 'list.txt'],
  ['erase', '--file', 'list.txt', '--reason', 'Request 12'],
])('stops %s if a line was appended to a UTF-16 list in another encoding', async (...args) => {
  const { directory, run } = createLedger()
  writeFileSync(join(directory, 'callbacks.ndjson'), buildOwnerChange('a', 'dora', 1774546155000))
  await run('import', 'callbacks.ndjson')
  writeFileSync(join(directory, 'list.txt'), Buffer.concat([Buffer.from('\uFEFFhost_20417\r\n', 'utf16le'), Buffer.from('host_2041\n')]))

  expect(await run(...args)).toMatchObject({ code: 1, stdout: '', stderr: expect.stringContaining('has another encoding than the file') })
})

it.each([
  ['is empty', Buffer.from('\n \n'), 'contains no accounts'],
  ['is a table', Buffer.from('ann\t2026-01-01'), 'Line 1 of list.txt contains a tab'],
  ['is in another encoding', Buffer.from('616e6e0ad5c5c8fd', 'hex'), 'Line 2 of list.txt is not valid UTF-8'],
])('erases nothing if the file %s', async (_, content, message) => {
  const { directory, run } = createLedger()
  writeFileSync(join(directory, 'list.txt'), content)
  expect(await run('erase', '--file', 'list.txt', '--reason', 'x')).toMatchObject({ code: 1, stderr: expect.stringContaining(message) })
})

it.each([
  '"anna"\r\n"ben"\r\n',
  'account,requested\r\nanna,2026-03-01\r\nben,2026-03-04\r\n',
  'Requests in March\n\nid;User ID\n1;anna\n2;ben\n',
  '"anna";\n"ben";\n',
  '["anna", "ben"]',
  '# March, by Mia\nTicket,account\n"#101",anna\n# Second week\n102,ben',
  'account,Ticket,Notes\nanna,#101,"see\n#7,or #8,and\n#9\n"\n# Checked, twice\nben,#102,',
  '{"accounts": [{"id": 1, "account": "anna"}, {"id": 2, "account": "ben"}]}',
])('reads both accounts from %j', async (content) => {
  const file = join(createLedger().directory, 'list')
  writeFileSync(file, content)

  expect(await readAccounts(file)).toMatchObject([{ account: 'anna' }, { account: 'ben' }])
})

it('accepts a date in an account ID that is quoted or has no column separator', async () => {
  const file = join(createLedger().directory, 'list')
  writeFileSync(file, '"anna|2026-01-02"\nben-2026-01-02\nDora 2026')

  expect((await readAccounts(file)).map(({ account }) => account)).toEqual(['anna|2026-01-02', 'ben-2026-01-02', 'Dora 2026'])
})

it('keeps the punctuation of account IDs', async () => {
  const file = join(createLedger().directory, 'list')
  writeFileSync(file, 'auth0|7\nauth0|8\n"a,b|c"\n"#1|2"')

  expect((await readAccounts(file)).map(({ account }) => account)).toEqual(['auth0|7', 'auth0|8', 'a,b|c', '#1|2'])
})

it.each([
  '1,anna\n2,ben',
  'anna, ben',
  'anna-host|2026-01-02',
  'anna-host 2026-01-02T10:00:00Z',
  'anna|1/2/2026|done',
  '2026-01-02 anna',
  "'anna'\n'ben'",
  '- anna\n- ben',
  'id,name\n1,anna',
  'account,user id\nanna,7',
  'account,note\nanna,\n,ben',
  'anna\naccount\nben',
  '#anna\nben',
  'Ticket,account,Notes\n#101,anna,by letter\n102,ben,by mail',
  'Ticket;account;Notes\n102;ben;by mail\n # 101;anna;"by letter; signed"',
  'Ticket\taccount\tNotes\n#DIV/0!\tanna\n102\tben\tby mail',
  'Ticket,account,Notes\n#101,anna,a 5" photo\n102,ben,by mail',
  'account,Notes\n#anna,by letter, signed\nben,by mail',
  '{"owner": "ben", "accounts": ["anna"]}',
  '1.44115E+17',
  '{"name": "anna", "tags": ["vip"]}',
])('rejects the unclear list %j without naming an account', async (content) => {
  const { directory, run } = createLedger()
  writeFileSync(join(directory, 'list'), content)

  const { code, stderr } = await run('erase', '--file', 'list', '--reason', 'x')

  expect([code, stderr]).toEqual([1, expect.stringContaining('nothing was erased')])
  expect(stderr).not.toContain('anna')
})

it.each([
  ['Erasing', []],
  ['Checking', ['--dry-run']],
])('shows the progress of a list as "%s"', async (step, flags) => {
  const { directory, run } = createLedger()
  writeFileSync(
    join(directory, 'callbacks'),
    [buildOwnerChange('a', 'anna', 1774546156000), buildOwnerChange('b', 'dora', 1774546157000)].join('\n'),
  )
  await run('import', 'callbacks')
  writeFileSync(join(directory, 'list'), 'anna\ndora')

  const { stdout, stderr } = await run('erase', '--file', 'list', '--reason', 'x', ...flags)

  expect(JSON.parse(stdout)).toMatchObject([{ events: 1 }, { events: 1 }])
  expect(stderr).toContain('Searching: 2 events')
  expect(stderr).toContain(`${step}: 2 of 2 accounts`)
})

it('warns about the entries that matched nothing', async () => {
  const { directory, run } = createLedger()
  writeFileSync(join(directory, 'callbacks'), buildOwnerChange('a', 'anna', 1774546156000))
  await run('import', 'callbacks')
  writeFileSync(join(directory, 'list'), 'account\n"anna"\nAnna')

  expect((await run('erase', '--file', 'list', '--reason', 'x')).stderr).toContain('1 of 2 entries matched nothing (line 3)')
})

const readAccountsFrom = async (content: string, column?: string) => {
  const file = join(createLedger().directory, 'list')
  writeFileSync(file, content)
  return (await readAccounts(file, { column })).map(({ account }) => account)
}

it.each([
  ['Ticket,Data subject,Owner\nT-1,anna,ben', 'data subject'],
  ['Ticket;Betroffener;Owner\nT-1;anna;ben', 'Betroffener'],
  ['Account,Data subject (ID)\nben,anna', 'Data subject (ID)'],
  ['账号,数据主体\nben,anna', '数据主体'],
  ['工单,申请人,主播\n1,anna,ben', '申请人'],
  ['{"accounts":[{"subject":"anna","owner":"ben"}]}', 'subject'],
])('reads %j only if --column selects the column', async (content, column) => {
  await expect(readAccountsFrom(content)).rejects.toThrow('--column')
  await expect(readAccountsFrom(content, 'missing')).rejects.toThrow('"missing"')
  expect(await readAccountsFrom(content, column)).toEqual(['anna'])
})

it.each([
  'account,requests\nanna,1\nben,1\nTotal,2',
  'Ticket,account\nT-1,anna\nSubtotal,1\nT-2,ben\nGrand Total,2',
  '账号,备注\nanna,\nben,\n合计,2人',
  'user,date\nanna,2026-03-01\nben,2026-03-01\nTOTAL:,',
  'anna\nben\nTotal: 2',
])('skips the totals in %j', async (content) => {
  expect(await readAccountsFrom(content)).toEqual(['anna', 'ben'])
})

it.each(['total\nben', 'account,date\ntotal,2026-03-01\nben,2026-03-01'])('reads the account named total in %j', async (content) => {
  expect(await readAccountsFrom(content)).toEqual(['total', 'ben'])
})
