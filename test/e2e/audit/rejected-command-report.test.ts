import { expect, it, onTestFinished } from 'vitest'
import { createWorld, eventually } from '../../support/service/world.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createSlowVendor } from '../../support/vendors/slow-vendor.js'

const findCode = (page: string): string => /Verification code <strong>(.+?)</.exec(page)![1]!
const findReproducingPath = (page: string): string => /<code>(\/v1\/audit\/report\?.+?)</.exec(page)![1]!.replaceAll('&amp;', '&')

it.each([
  {
    kind: 'change-owner',
    command: 'change_room_owner',
    callback: { CallbackCommand: 'Live.CallbackAfterChangeOwner', OriginalOwner_Account: 'anna', CurrentOwner_Account: 'ben' },
  },
  {
    kind: 'destroy-room',
    command: 'destroy_room',
    callback: { CallbackCommand: 'Live.CallbackAfterDestroyRoom', EventType: 'DestroyByUser' },
  },
] as const)(
  "does not credit a rejected $kind with another program's action in a reproducible report",
  async ({ kind, command, callback }) => {
    const vendor = await createSlowVendor(1_000)
    const world = await createWorld({ LIVE_BASE_URL: vendor.url })
    onTestFinished(() => Promise.all([world.close(), vendor.close()]))
    vendor.forwardTo(world.sandbox.url)
    const steps = createRoomSteps(world)
    const readPage = async (path: string): Promise<string> => (await world.api('get', path).expect(200)).text
    await steps.prepare(kind, 'stage')
    await steps.setFaults({ failWith: 100002, commands: [command] })

    const request = kind === 'change-owner' ? steps.changeOwner('stage', 'ben') : steps.destroy('stage')
    const response = Promise.resolve(request.expect(422))
    await eventually(
      async () => vendor.listCalls('stage'),
      (calls) => calls.some((call) => call.command === command),
    )
    const body = { ...callback, RoomId: 'stage', EventTime: Date.now(), Operator_Account: 'administrator' }
    await world.callback(body, { query: { OptPlatform: 'RESTAPI' } }).expect(200)
    const duringCall = await readPage('/v1/audit/report?roomId=stage')
    await response
    const afterRejection = await readPage('/v1/audit/report?roomId=stage')

    // The room's creation has a requester too.
    const reports = [duringCall, afterRejection]
    expect(reports.map((page) => page.match(/requested by/g)!.length)).toEqual([2, 1])
    const reproduced = await Promise.all(reports.map((page) => readPage(findReproducingPath(page))))
    expect(reproduced.map(findCode)).toEqual(reports.map(findCode))
  },
)
