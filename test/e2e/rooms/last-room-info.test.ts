import { expect, it } from 'vitest'
import { buildCreateCallback, buildDestroyCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { startOwnRestorableWorld } from '../../support/steps/restore-steps.js'

const start = Date.now() - 3_600_000
const wholeRoom = { RoomName: 'A show', RoomType: 'Live', Owner_Account: 'anna' }
const destroy = (Operator_Account: string, RoomInfo: object) => ({
  ...buildDestroyCallback('hall', start + 60_000),
  Operator_Account,
  RoomInfo,
})

it.each([
  ['has no category if the whole room is described without one', wholeRoom, [], null],
  ['has the category that is reported', { ...wholeRoom, Category: [2] }, [2], '2'],
  ['keeps its category if only a part of the room is described', { Owner_Account: 'anna' }, [1], '1'],
])('at its end, a broadcast %s', async (_, lastInfo, category, key) => {
  const { world, get } = await startOwnRestorableWorld({ RECONCILE_RATE: '0' })
  const create = buildCreateCallback('hall', 'anna', start)

  await sendCallbacks(world, { ...create, RoomInfo: { ...create.RoomInfo, Category: [1] } }, destroy('anna', lastInfo))

  expect((await get('/v1/broadcasts')).items).toMatchObject([{ category }])
  expect((await get('/v1/broadcasts/summary?by=category')).items).toMatchObject([{ key }])
})

const number = '144115216631667826'
const takeOver = {
  CallbackCommand: 'Live.CallbackAfterChangeOwner',
  RoomId: 'hall',
  Operator_Account: 'mod',
  OriginalOwner_Account: 'anna',
  CurrentOwner_Account: 'mod',
  EventTime: start + 30_000,
}

it.each([
  ['the host', 'anna', [], 'anna', 'owner', false],
  ['a moderator', 'anna', [], 'mod', 'other', true],
  ['a moderator who has taken the room over', 'anna', [takeOver], 'mod', 'owner', true],
  ['a host who has that ID', number, [], number, 'owner', false],
  ['the moderator of a host who has that ID', number, [], 'mod', 'other', true],
])(
  "knows that %s has ended a room whose destroy callback has the vendor's number as its owner",
  async (_, host, changes, operator, kind, isTakedown) => {
    const { world, get } = await startOwnRestorableWorld({ RECONCILE_RATE: '0' })

    await sendCallbacks(
      world,
      buildCreateCallback('hall', host, start),
      ...changes,
      destroy(operator, { ...wholeRoom, Owner_Account: number }),
    )

    expect((await get('/v1/broadcasts')).items).toMatchObject([{ ending: { kind }, isTakedown }])
    expect((await get('/v1/audit/anomalies?kind=outside-action')).items).toHaveLength(Number(isTakedown))
  },
)
