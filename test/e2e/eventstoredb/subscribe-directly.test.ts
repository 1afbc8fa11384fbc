import { randomUUID } from 'node:crypto'
import { readFile, symlink, writeFile } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import { runInNewContext } from 'node:vm'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { readCodeBlock, startExternalProgram } from '../../support/programs/documented-programs.js'
import { buildCreateCallback, buildDestroyCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { createEventIdReader, verifyDocumentedConsumer } from '../../support/clients/consumer.js'
import { createWorld, type World } from '../../support/service/world.js'

describe('the guide to subscribing to EventStoreDB', () => {
  let world: World
  beforeAll(async () => {
    world = await createWorld({}, {}, 'eventstoredb')
  })
  afterAll(() => world.close())

  it('has a program that handles all room events in order across kills and restarts, and applies erasures', () =>
    verifyDocumentedConsumer(world, 'read-directly', {
      page: 'docs/how-to/subscribe-to-eventstoredb.md',
      file: 'follow-store.mjs',
      command: process.execPath,
      env: { EVENT_STORE_URL: world.store.url },
      readHandledIds: createEventIdReader('store.db'),
      keepsCopies: true,
    }))
})

it('removes an erased name from the copy of a ledger with a prefix and a kurrentdb:// URL', async () => {
  const prefix = { EVENT_STORE_PREFIX: `p${randomUUID().slice(0, 8)}` }
  const world = await createWorld(prefix, {}, 'eventstoredb')
  onTestFinished(() => world.close())
  const cwd = world.directory
  await symlink(resolve('node_modules'), join(cwd, 'node_modules'), 'junction')
  await writeFile(join(cwd, 'follow-store.mjs'), await readCodeBlock('docs/how-to/subscribe-to-eventstoredb.md', 'follow-store.mjs:'))
  const program = startExternalProgram(process.execPath, ['follow-store.mjs'], {
    cwd,
    env: { ...prefix, EVENT_STORE_URL: world.store.url.replace(/^esdb/, 'kurrentdb') },
  })
  onTestFinished(() => program.kill())
  const start = Date.now() - 60_000
  await sendCallbacks(world, buildCreateCallback('live_annabelle', 'annabelle', start), buildDestroyCallback('live_annabelle', start + 1))

  await world.api('post', '/v1/erasures').send({ account: 'annabelle', reason: 'Requested' }).expect(202)

  const readCopy = () => readFile(join(cwd, 'store.db'), 'latin1')
  await expect.poll(readCopy).toContain('erased:1')
  await expect.poll(readCopy).not.toContain('annabelle')
})

/** The test double runs only stateless projections, so this test calls the handlers itself. */
it('has a projection that finds the last owner in any order of callbacks', async () => {
  const world = await createWorld({ RECONCILE_RATE: '0' }, {}, 'sqlite')
  onTestFinished(() => world.close())
  const program = await readCodeBlock('docs/how-to/subscribe-to-eventstoredb.md', 'create-projection.mjs:')
  const fromCategory = () => ({ foreachStream: () => ({ when: (handlers) => handlers }) })
  const handlers = runInNewContext(/const source = `([^`]+)`/.exec(program)![1], { fromCategory })
  const start = Date.now() - 60_000
  const orders = ['0123', '3210', '1302', '2031', '0132', '3012']

  for (const order of orders) {
    const transfer = (from: string, to: string, ms: number) => ({
      CallbackCommand: 'Live.CallbackAfterChangeOwner',
      RoomId: order,
      OriginalOwner_Account: from,
      CurrentOwner_Account: to,
      EventTime: start + ms,
    })
    const story = [buildCreateCallback(order, 'ann', start), transfer('ann', 'ben', 1), transfer('ben', 'cy', 2), transfer('cy', 'dora', 2)]
    await sendCallbacks(world, ...Array.from(order, (index) => story[Number(index)]))
  }

  const readOwner = async (roomId: string) =>
    (await world.store.events(`room-${roomId}`)).reduce(
      (state, { type, data, metadata }) =>
        handlers[type]?.(state, { bodyRaw: JSON.stringify(data), metadataRaw: JSON.stringify(metadata) }) ?? state,
      handlers.$init(),
    ).owner
  expect(await Promise.all(orders.map(readOwner))).toEqual(orders.map(() => 'dora'))
})
