import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest'
import { createAuditSteps } from '../../support/steps/audit-steps.js'
import { forgeOwner } from '../../support/faults/forge-owner.js'
import { buildCreateCallback, buildDestroyCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { createWorld, type World } from '../../support/service/world.js'

const daysAgo = (days: number): number => Date.now() - days * 86_400_000
const transfer = (RoomId: string, from: string, to: string, EventTime: number) => ({
  CallbackCommand: 'Live.CallbackAfterChangeOwner',
  RoomId,
  EventTime,
  OriginalOwner_Account: from,
  CurrentOwner_Account: to,
  Operator_Account: 'moderator',
})

let world: World
let audit
let checkpoint
beforeEach(async () => {
  world = await createWorld({ RECONCILE_RATE: '0' }, {}, 'sqlite')
  audit = createAuditSteps(world)
  await sendCallbacks(
    world,
    buildCreateCallback('show', 'olga', daysAgo(90)),
    buildDestroyCallback('show', daysAgo(89)),
    buildCreateCallback('show', 'anna', daysAgo(9)),
    transfer('show', 'anna', 'ben', daysAgo(8)),
    transfer('show', 'ben', 'cleo', daysAgo(7)),
    transfer('show', 'cleo', 'dana', daysAgo(6)),
    buildDestroyCallback('show', daysAgo(4)),
  )
  checkpoint = await audit.signCheckpoint()
})
afterEach(() => world.close())

/** Verifies the whole record and the room. Each remark is given as the row's new owner and the remark's first word. */
const expectRemarks = async (remarks: readonly string[]): Promise<void> => {
  for (const query of ['', `roomId=show&consistentWith=${checkpoint.size}`]) {
    const { code, stdout } = await audit.verify(query, checkpoint)
    const marked = [...stdout.matchAll(/(\S+) +moderator +(\w+) since your checkpoint/g)].map(([, owner, kind]) => `${owner} ${kind}`)
    expect({ code, marked }).toEqual({ code: 0, marked: remarks })
    expect(stdout).toMatch(/^Verified.*\n\nChanges since your last audit\n/)
  }
}

it('shows an owner who was replaced in the database file', async () => {
  await world.restart({}, () => forgeOwner(world.store.env.EVENT_STORE_URL.replace('sqlite:', ''), world.directory, 'show', 'ben', 'zora'))
  await expectRemarks(['zora Rewritten', 'cleo Rewritten'])
})

it('marks only the rows of an erasure and an import, until a checkpoint covers them', async () => {
  await world.api('post', '/v1/erasures').send({ account: 'ben', reason: 'Request 17' }).expect(202)
  const lines = [JSON.stringify(transfer('show', 'dana', 'emil', daysAgo(5)))]
  await world
    .api('post', '/v1/callbacks/import')
    .send({ lines, erased: ['ben'] })
    .expect(200)
  await sendCallbacks(world, buildCreateCallback('show', 'ida', Date.now()), transfer('show', 'ida', 'jon', Date.now() + 1))
  await expectRemarks(['erased:1 Rewritten', 'cleo Rewritten', 'emil Added'])

  checkpoint = await audit.signCheckpoint()
  await expectRemarks([])
  await world.api('post', '/v1/erasures').send({ account: 'cleo', reason: 'Request 18' }).expect(202)
  await expectRemarks(['erased:2 Rewritten', 'dana Rewritten'])
})

it('reports retention in one line, and marks no row for it or for a restore', async () => {
  await world.restart({ RETENTION_DAYS: '30', RETENTION_SCOPE: 'all' })
  const listChanges = async () => (await audit.verify('', checkpoint)).stdout.match(/^.*since your checkpoint/gm)
  await expect.poll(listChanges).toEqual(['- 2 events were emptied since your checkpoint'])

  const backup = await mkdtemp(join(tmpdir(), 'room-ledger-backup-'))
  onTestFinished(() => rm(backup, { recursive: true }))
  expect(await audit.run(['backup', join(backup, 'copy')])).toMatchObject({ code: 0 })
  await sendCallbacks(world, buildCreateCallback('lost', 'ida', Date.now()))
  await audit.signCheckpoint()
  await world.restart({}, () => audit.run(['restore', join(backup, 'copy'), '--move-to', join(backup, 'replaced'), '--reason', 'Drill']))
  expect((await audit.verify('', checkpoint)).stdout).toContain('The ledger was restored')
  await expectRemarks([])
})
