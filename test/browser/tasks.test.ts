import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Locator, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createDemoCallbacks } from '../../apps/cli/src/serve/demo-broadcasts.js'
import { eventually } from '../support/runner/eventually.js'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { startReceiver } from '../support/servers/receiver.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { openConsoleAs, setUpBrowserAndService, type Role } from './console.js'
import { createTimedDriver, type TimedDriver } from './input-drivers.js'

const dayMs = 86_400_000
const now = Date.now()
/** 10:00 UTC on Tuesday of the previous week. */
const lastTuesday = now - (now % dayMs) - ((new Date(now).getUTCDay() + 6) % 7) * dayMs - 6 * dayMs + 10 * 3_600_000

/** Returns the callbacks of a one-hour broadcast, or of a broadcast that is still live. */
const buildBroadcastLines = (roomId: string, owner: string, startedAt: number, isLive = false): readonly string[] => {
  const buildLine = (command: string, time: number, fields: object) =>
    JSON.stringify({ body: { CallbackCommand: `Live.CallbackAfter${command}`, EventTime: time, Operator_Account: owner, ...fields } })
  const createLine = buildLine('CreateRoom', startedAt, {
    RoomInfo: { RoomId: roomId, RoomName: `Show of ${owner}`, Owner_Account: owner },
  })
  return isLive ? [createLine] : [createLine, buildLine('DestroyRoom', startedAt + 3_600_000, { RoomId: roomId })]
}

withRequiredPrograms(['chromium'], 'common console tasks', () => {
  describe('a user who starts from the room list', () => {
    const setup = setUpBrowserAndService({ DELIVERY_ALLOW: '127.0.0.1' })
    let page: Page
    let receiver: Awaited<ReturnType<typeof startReceiver>>
    const report: string[] = []
    let totalSeconds = 0

    beforeAll(async () => {
      const { world } = setup
      receiver = await startReceiver()
      const lines = [
        ...createDemoCallbacks(now),
        ...Array.from({ length: 41 }, (_, index) => buildBroadcastLines(`stage-${index}`, 'lena', lastTuesday + index * 1_000)).flat(),
        ...Array.from({ length: 260 }, (_, index) =>
          buildBroadcastLines(`room-${index}`, `host-${index}`, now - dayMs + index * 1_000, true),
        ).flat(),
      ]
      await world.api('post', '/v1/callbacks/import').send({ lines }).expect(200)
      const { create, changeOwner, setFaults, actAtVendor, reconcile } = createRoomSteps(world)
      await create('maya-now', { roomName: 'Maya tonight', owner: 'maya' }).set('Prefer', 'wait=10').expect(200)
      await create('gap').set('Prefer', 'wait=10').expect(200)
      await setFaults({ drop: 1 })
      await actAtVendor('transferOwner', 'gap', { newOwner: 'ben' })
      await reconcile('gap').expect(200)
      await setFaults({ failWith: 100002, commands: ['change_room_owner'] })
      await changeOwner('gap', 'carla').expect(422)
      await setFaults()
      await eventually(
        async () => (await world.api('get', '/v1/search?q=maya')).body.rooms,
        (rooms) => rooms?.[0]?.roomId === 'maya-now',
      )
      const headers = { Authorization: `Bearer ${world.secret}` }
      const response = await fetch(`${world.url}/v1/audit/export?roomId=open-stage`, { headers })
      await writeFile(join(world.directory, 'export.ndjson'), await response.text())
    })
    afterAll(async () => {
      await receiver.close()
      console.log([...report, `${totalSeconds.toFixed(1).padStart(5)} s in total`].join('\n'))
    })

    const link = (name: string | RegExp) => page.getByRole('link', { name, exact: true })
    const button = (name: string) => page.getByRole('button', { name, exact: true })
    const status = (text: string | RegExp): Locator => page.getByRole('status').getByText(text).first()

    const openMayasRoom = async ({ type, waitFor }: TimedDriver) => {
      await type('/maya')
      // The first suggestion is the account, and the second is the room.
      await waitFor(
        page.getByRole('list', { name: 'Suggestions' }).getByRole('listitem').nth(1).getByRole('link', { name: 'Maya tonight' }),
      )
      await type('↓↓\n')
    }

    const tasks: Readonly<Record<string, readonly [Role, clicks: number, keys: number, (driver: TimedDriver) => Promise<unknown>]>> = {
      "find a streamer's room": [
        'analyst',
        0,
        8,
        async (driver) => {
          await openMayasRoom(driver)
          await driver.waitFor(page.getByText('The owner is maya.'))
        },
      ],
      "change a room's owner": [
        'support',
        1,
        23,
        async (driver) => {
          const { click, type, waitFor } = driver
          await openMayasRoom(driver)
          await click(button('Change owner'))
          await type('ben\tharassment\n')
          await waitFor(status('confirmed'))
          await waitFor(page.getByText('The owner is ben.'))
        },
      ],
      'see why a command failed': [
        'analyst',
        1,
        0,
        async ({ click, waitFor }) => {
          await click(link('Operations'))
          await waitFor(page.getByRole('row', { name: /Change owner.*carla.*rejected.*100002/ }))
        },
      ],
      'see whether callbacks arrive': [
        'operator',
        1,
        0,
        async ({ click, waitFor }) => {
          await click(link('Callbacks'))
          await waitFor(page.getByText(/\([1-9]\d* in the last 5 minutes\)/))
        },
      ],
      'count the rooms that an account owned last week': [
        'analyst',
        1,
        6,
        async ({ click, type, waitFor }) => {
          await type('/lena\n')
          await click(button('Previous calendar week'))
          await waitFor(page.getByRole('region', { name: 'Summary' }).getByText('41', { exact: true }).first())
        },
      ],
      'find out who owned a room at a given time': [
        'analyst',
        1,
        23,
        async ({ click, type, waitFor }) => {
          await type('/open\n')
          await click(page.getByLabel('At', { exact: true }))
          await type(`${new Date(now - 3 * dayMs).toISOString().slice(0, 10)} 17:20\n`)
          await waitFor(page.getByText(/17:20:00 UTC, the owner was dora\.$/))
        },
      ],
      'verify an export': [
        'investigator',
        2,
        0,
        async ({ click, chooseFile, waitFor }) => {
          await click(link('Audit'))
          await chooseFile(page.getByLabel('Export to verify'), join(setup.world.directory, 'export.ndjson'))
          await waitFor(page.getByText(/^Verified/))
        },
      ],
      'review an anomaly': [
        'investigator',
        3,
        17,
        async ({ click, type }) => {
          await click(link('1 anomaly to review'))
          await click(page.getByRole('table', { name: 'Anomalies' }).getByRole('checkbox').first())
          await click(page.getByLabel('Review note'))
          await type('network was down\n')
          await link(/to review$/).waitFor({ state: 'detached' })
        },
      ],
      'create and test a webhook': [
        'developer',
        3,
        34,
        async ({ click, type, waitFor }) => {
          await click(link('Webhooks'))
          await click(button('Create webhook'))
          await type(`crm\t${receiver.url}\n`)
          await click(button('Send test event'))
          await waitFor(status('Delivered'))
        },
      ],
      'see whether the service is healthy': [
        'operator',
        1,
        0,
        async ({ click, waitFor }) => {
          await click(link('Health'))
          await waitFor(status('Healthy'))
          await waitFor(status('1 callback missing in the last hour'))
        },
      ],
    }

    it.each(Object.entries(tasks))(
      'needs the expected number of clicks and keystrokes to %s',
      async (name, [role, clicks, keys, perform]) => {
        page = await openConsoleAs(role, setup, '/rooms')
        await page.getByRole('table', { name: 'Rooms' }).getByRole('link').first().waitFor()
        const driver = createTimedDriver(page)
        await perform(driver)
        const { seconds, waited } = driver.getTotals()
        totalSeconds += seconds + waited
        report.push(`${(seconds + waited).toFixed(1).padStart(5)} s (${waited.toFixed(1)} s waiting for the page): ${name}`)
        expect(driver.getTotals()).toMatchObject({ clicks, keys })
      },
    )
  })
})
