import { expect, it, onTestFinished } from 'vitest'
import { createWorld, type World } from '../../support/service/world.js'
import { buildCreateCallback, buildDestroyCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { adminAccount } from '../../support/service/test-settings.js'

const readCounter = async (world: World) =>
  Number(/^room_ledger_outside_actions_total.* (\d+)$/m.exec((await world.api('get', '/metrics')).text)[1])

it('reports each outside transfer once, on both instances, also in a reused room', async () => {
  const first = await createWorld({ RECONCILE_RATE: '0' }, {}, 'eventstoredb')
  onTestFinished(() => first.close())
  const second = await createWorld({ RECONCILE_RATE: '0', ...first.store.env }, {}, 'sqlite')
  onTestFinished(() => second.close())
  const instances = [first, second]
  // Instances in one process share their metrics.
  const countBefore = await readCounter(first)
  const start = Date.now() - 20_000

  for (let index = 0; index < 12; index += 1) {
    const [RoomId, time] = [`hijacked-${index % 4}`, start + 1_000 * index]
    const transfer = {
      CallbackCommand: 'Live.CallbackAfterChangeOwner',
      Operator_Account: index < 6 ? 'other-admin' : adminAccount,
      RoomId,
      OriginalOwner_Account: 'ann',
      CurrentOwner_Account: 'eve',
      EventTime: time + 100,
    }
    await sendCallbacks(instances[index % 2], buildCreateCallback(RoomId, 'ann', time))
    await sendCallbacks(instances[(index + 1) % 2], transfer)
    await sendCallbacks(instances[index % 2], { ...buildDestroyCallback(RoomId, time + 200), Operator_Account: 'eve' })
  }

  for (const instance of instances) {
    const { body } = await instance.api('get', '/v1/audit/anomalies?kind=outside-action').expect(200)
    expect(body.items.filter(({ roomId }) => roomId.startsWith('hijacked-'))).toHaveLength(12)
  }
  expect((await readCounter(first)) - countBefore).toBe(12)
})
