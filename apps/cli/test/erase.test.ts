import { readFileSync, readdirSync, rmSync, mkdtempSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { callProgram } from '../../../test/support/call-program.js'

const ownerChange = (roomId: string, owner: string, EventTime: number) =>
  JSON.stringify({
    CallbackCommand: 'Live.CallbackAfterChangeOwner',
    RoomId: roomId,
    OriginalOwner_Account: owner,
    CurrentOwner_Account: 'ben',
    EventTime,
  })

it('erases an account from all data files while the service is stopped, and prints the result', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'room-ledger-erase-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const run = (...args: readonly string[]) => callProgram(args, { DATA_DIR: directory }, directory)
  const filesContaining = (text: string) => readdirSync(directory).filter((name) => readFileSync(join(directory, name)).includes(text))
  const callbacks = join(directory, 'callbacks.ndjson')
  writeFileSync(callbacks, [ownerChange('a', 'xyzzy', 1774546156000), ownerChange('b', 'carla', 1774546157000)].join('\n'))
  expect(await run('import', callbacks)).toMatchObject({ code: 0 })
  rmSync(callbacks)

  const counted = await run('erase', 'xyzzy', '--reason', 'Asked for', '--dry-run')
  expect(JSON.parse(counted.stdout)).toEqual({
    rooms: 1,
    events: 1,
    mentions: { total: 0, kept: 0, items: [] },
    remaining: [expect.stringContaining('Backups'), expect.stringContaining('hold the SQLite file open')],
  })
  expect(await run('erase', 'xyzzy', '--reason', 'xyzzy asked')).toMatchObject({ code: 1, stderr: expect.stringContaining('--reason') })
  expect(await run('erase', 'ben', '--reason', 'x')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('in use in these rooms: a, b'),
  })
  expect(filesContaining('xyzzy')).not.toEqual([])

  const erased = await run('erase', 'xyzzy', '--reason', 'Asked for')
  expect(JSON.parse(erased.stdout)).toMatchObject({ status: 'done', rooms: 1, events: 1, reason: 'Asked for' })
  expect(filesContaining('xyzzy')).toEqual([])
  expect(JSON.parse((await run('erase', 'xyzzy', '--reason', 'x', '--dry-run')).stdout)).toMatchObject({ rooms: 0, events: 0 })
})
