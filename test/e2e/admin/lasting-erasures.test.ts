import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { findFilesContaining } from '../../support/checks/file-search.js'
import { engineUnderTest } from '../../support/service/test-store.js'
import { buildCreateCallback, buildDestroyCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { startOwnRestorableWorld } from '../../support/steps/restore-steps.js'

const ann = 'annabelle'
const giftCommand = 'Live.CallbackBeforeSendGift'
const hourAgo = Date.now() - 3_600_000

const buildShow = (roomId: string, owner: string, at = hourAgo) => [
  buildCreateCallback(roomId, owner, at),
  buildDestroyCallback(roomId, at + 60_000),
]

const start = async () => {
  const steps = await startOwnRestorableWorld({ LIVE_CALLBACK_KEEP: giftCommand })
  const importLines = async (bodies: readonly object[], erased?: readonly string[]) => {
    const lines = bodies.map((body) => JSON.stringify(body))
    const { body } = await steps.world.api('post', '/v1/callbacks/import').send({ lines, erased }).expect(200)
    return body.results.map(({ result }) => result)
  }
  const expectAbsent = async (account: string) => {
    expect((await steps.download('/v1/audit/export')).text).not.toContain(account)
    expect(findFilesContaining(steps.world.directory, account)).toEqual([])
  }
  return { ...steps, importLines, expectAbsent }
}

describe('an import after an erasure', () => {
  it('records no new line from before the erasure until it has the erased accounts, and then records their lines without them', async () => {
    const { world, erase, importLines, expectAbsent, listRoomIds } = await start()
    const [missedCreate, destroy] = buildShow(`live_${ann}`, ann)
    const [recorded, missed] = [buildShow('hall', 'benedict'), buildShow('stage', 'cyrillus')]
    const undatedGift = { CallbackCommand: giftCommand, RoomId: 'hall', Sender_Account: ann }
    await sendCallbacks(world, destroy!, ...recorded)
    await erase(ann, 'replace')
    const log = [missedCreate!, destroy!, ...recorded, ...missed, undatedGift]

    expect(await importLines(log)).toEqual(['rejected', 'rejected', 'duplicate', 'duplicate', 'rejected', 'rejected', 'rejected'])
    expect(await importLines(log, [ann])).toEqual(['recorded', 'erased', 'duplicate', 'duplicate', 'recorded', 'recorded', 'erased'])

    expect(await listRoomIds()).toEqual(['hall', 'live_erased:1', 'stage'])
    await expectAbsent(ann)
  })

  it('accepts an empty list, and needs none for what happened after the erasure', async () => {
    const { erase, importLines } = await start()
    await erase(ann)

    expect(await importLines([buildCreateCallback('hall', ann, Date.now() + 2_000)])).toEqual(['recorded'])
    expect(await importLines(buildShow('stage', 'benedict'), [])).toEqual(['recorded', 'recorded'])
  })

  it("renames a short account's own room, but not the rooms of others that contain it by chance", async () => {
    const { erase, importLines, listRoomIds } = await start()
    await erase('ann')
    const [create, destroy] = buildShow('for_ann', 'benedict')

    expect(await importLines([...buildShow('live_ann', 'ann'), create!], ['ann'])).toEqual(['recorded', 'recorded', 'recorded'])
    expect(await importLines([destroy!], ['ann'])).toEqual(['recorded'])
    expect(await listRoomIds()).toEqual(['for_ann', 'live_erased:2'])
  })

  it.each(['without', 'through'])('keeps the name out of a period that a restore lost, %s the service', async (mode) => {
    const { world, backups, run, backUp, erase, restore, expectAbsent, listRoomIds } = await start()
    const log = [...buildShow(`live_${ann}`, ann), ...buildShow('hall', 'benedict')]
    const [logFile, listFile, keyFile] = ['log.ndjson', 'erased.txt', 'key'].map((name) => join(backups, name))
    writeFileSync(logFile!, log.map((body) => JSON.stringify(body)).join('\n'))
    writeFileSync(keyFile!, world.secret)
    await backUp()
    await sendCallbacks(world, ...log)
    await erase(ann)
    expect(await restore()).toContain('--erased')

    const importTwice = async (...args: string[]) => {
      expect(await run(['import', logFile!, ...args])).toMatchObject({
        code: 1,
        stdout: expect.stringMatching(/^0 recorded.* 4 rejected/),
        stderr: expect.stringContaining('--erased FILE'),
      })
      writeFileSync(listFile!, `${ann}\n`)
      const summary = expect.stringMatching(/^4 recorded/)
      expect(await run(['import', logFile!, '--erased', listFile!, ...args])).toMatchObject({ code: 0, stdout: summary })
      writeFileSync(logFile!, JSON.stringify(buildDestroyCallback('stage', hourAgo)))
      writeFileSync(listFile!, '')
      expect(await run(['import', logFile!, '--erased', listFile!, ...args])).toMatchObject({ code: 0 })
    }
    await (mode === 'through' ? importTwice('--service', world.url, '--key-file', keyFile!) : world.restart({}, () => importTwice()))

    expect(await listRoomIds()).toEqual(['hall', 'live_erased:2', 'stage'])
    await expectAbsent(ann)
  })
})

it("erases an account from a client's request ID, in a way that the verifier accepts", async () => {
  const { world, backups, get, run, download, erase, expectAbsent } = await start()
  const save = async (name: string, path: string) => {
    writeFileSync(join(backups, name), (await download(path)).text)
    return join(backups, name)
  }
  await sendCallbacks(world, ...buildShow('hall', ann))
  await world.api('get', '/v1/audit/owner-changes').set('X-Request-Id', `ticket-${ann}`).expect(200)
  const earlier = await save('earlier.ndjson', '/v1/audit/export')

  expect((await erase(ann)).mentions).toEqual({ total: 1, kept: 0 })

  expect((await get('/v1/audit/access-log')).items.map(({ requestId }) => requestId)).toContain('ticket-erased:1')
  await expectAbsent(ann)
  const [later, key] = [await save('later.ndjson', '/v1/audit/export'), await save('key.pem', '/v1/audit/public-key')]
  expect(await run(['verify', later, '--key', key, '--earlier', earlier])).toMatchObject({ code: 0 })
})

it('names the ledger that a restore has replaced, until its directory is deleted', async () => {
  const { backups, backUp, erase, restore } = await start()
  const listReplaced = async () => (await erase(ann)).remaining.filter((step: string) => step.includes('replaced ledger'))
  const isFile = engineUnderTest === 'sqlite'
  await backUp()
  expect(await listReplaced()).toEqual([])

  await restore()

  expect(await listReplaced()).toEqual([expect.stringContaining(isFile ? join(backups, 'replaced-1') : 'EventStoreDB')])
  rmSync(join(backups, 'replaced-1'), { recursive: true })
  expect(await listReplaced()).toHaveLength(isFile ? 0 : 1)
})

it('says in the list of commands that a title was erased', async () => {
  const { get, rooms, erase } = await start()
  await rooms.create('hall', { owner: ann, roomName: 'Morning show' }).set('Prefer', 'wait=10').expect(200)
  await rooms.destroy('hall').set('Prefer', 'wait=10').expect(200)
  const listTitles = async () =>
    (await get('/v1/audit/operations?kind=destroy-room&include=room')).items.map(({ roomName, isRoomNameErased }) => [
      roomName,
      isRoomNameErased,
    ])
  expect(await listTitles()).toEqual([['Morning show', undefined]])

  await erase(ann)

  expect(await listTitles()).toEqual([[null, true]])
})

it("says if a subscriber's name contains the account, without quoting it", async () => {
  const { world, erase } = await start()
  const listSteps = async (account: string) => (await erase(account)).remaining.filter((step: string) => step.includes('name or URL'))
  await world.api('put', `/v1/consumers/payout-${ann}`).send({ from: 'now' }).expect(201)

  expect(await listSteps('benedict')).toEqual([])
  expect(await listSteps(ann)).toEqual([expect.not.stringContaining(ann)])

  await world.api('delete', `/v1/consumers/payout-${ann}`).expect(204)
  expect((await erase(ann)).remaining).toContainEqual(expect.stringContaining('name of a deleted consumer'))
})
