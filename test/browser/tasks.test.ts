import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Locator, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createDemoCallbacks } from '../../apps/cli/src/serve/demo.js'
import { eventually } from '../support/eventually.js'
import { needing } from '../support/needing.js'
import { startReceiver } from '../support/receiver.js'
import { stepsIn } from '../support/steps.js'
import { openConsole, setUpBrowserAndService } from './console.js'
import { createTimedDriver, type TimedDriver } from './input-drivers.js'

const dayMs = 86_400_000
const now = Date.now()
/** 10:00 on Tuesday of the week before this one, in UTC. */
const lastTuesday = now - (now % dayMs) - ((new Date(now).getUTCDay() + 6) % 7) * dayMs - 6 * dayMs + 10 * 3_600_000

/** A broadcast of an hour, or one that is still live. */
const broadcast = (roomId: string, owner: string, begin: number, isLive = false): readonly string[] => {
  const line = (command: string, time: number, fields: object) =>
    JSON.stringify({ body: { CallbackCommand: `Live.CallbackAfter${command}`, EventTime: time, Operator_Account: owner, ...fields } })
  const created = line('CreateRoom', begin, { RoomInfo: { RoomId: roomId, RoomName: `Show of ${owner}`, Owner_Account: owner } })
  return isLive ? [created] : [created, line('DestroyRoom', begin + 3_600_000, { RoomId: roomId })]
}

needing(['chromium'], 'ten tasks in a browser', () => {
  describe('given the list of rooms', () => {
    const given = setUpBrowserAndService({ DELIVERY_ALLOW: '127.0.0.1' })
    let page: Page
    let receiver: Awaited<ReturnType<typeof startReceiver>>
    const report: string[] = []
    let sum = 0

    beforeAll(async () => {
      const { world, browser } = given
      receiver = await startReceiver()
      const lines = [
        ...createDemoCallbacks(now),
        ...Array.from({ length: 41 }, (_, index) => broadcast(`stage-${index}`, 'lena', lastTuesday + index * 1_000)).flat(),
        ...Array.from({ length: 260 }, (_, index) => broadcast(`room-${index}`, `host-${index}`, now - dayMs + index * 1_000, true)).flat(),
      ]
      await world.api('post', '/v1/callbacks/import').send({ lines }).expect(200)
      const { create, giveTo, faults, act, reconcile } = stepsIn(world)
      await create('maya-now', { roomName: 'Maya tonight', owner: 'maya' }).set('Prefer', 'wait=10').expect(200)
      await create('gap').set('Prefer', 'wait=10').expect(200)
      await faults({ drop: 1 })
      await act('transferOwner', 'gap', { newOwner: 'ben' })
      await reconcile('gap').expect(200)
      await faults({ failWith: 100002, commands: ['change_room_owner'] })
      await giveTo('gap', 'carla').expect(422)
      await faults()
      await eventually(
        async () => (await world.api('get', '/v1/search?q=maya')).body.rooms,
        (rooms) => rooms?.[0]?.roomId === 'maya-now',
      )
      const headers = { Authorization: `Bearer ${world.secret}` }
      const answer = await fetch(`${world.url}/v1/audit/export?roomId=open-stage`, { headers })
      await writeFile(join(world.folder, 'export.ndjson'), await answer.text())
      page = await openConsole(browser, world)
    })
    afterAll(async () => {
      await receiver.close()
      console.log([...report, `${sum.toFixed(1).padStart(5)} s together`].join('\n'))
    })

    const link = (name: string | RegExp) => page.getByRole('link', { name, exact: true })
    const button = (name: string) => page.getByRole('button', { name, exact: true })
    const status = (text: string | RegExp): Locator => page.getByRole('status').getByText(text).first()

    const openRoomOfMaya = async ({ type, see }: TimedDriver) => {
      await type('/maya')
      // Below the account.
      await see(page.getByRole('list', { name: 'Suggestions' }).getByRole('listitem').nth(1).getByRole('link', { name: 'Maya tonight' }))
      await type('↓↓\n')
    }

    const tasks: Readonly<Record<string, readonly [clicks: number, keys: number, (hands: TimedDriver) => Promise<unknown>]>> = {
      "find a streamer's room": [
        0,
        8,
        async (hands) => {
          await openRoomOfMaya(hands)
          await hands.see(page.getByText('The owner is maya.'))
        },
      ],
      'take a room away': [
        1,
        23,
        async (hands) => {
          const { click, type, see } = hands
          await openRoomOfMaya(hands)
          await click(button('Change owner'))
          await type('ben\tharassment\n')
          await see(status('confirmed'))
          await see(page.getByText('The owner is ben.'))
        },
      ],
      'see why a command failed': [
        1,
        0,
        async ({ click, see }) => {
          await click(link('Operations'))
          await see(page.getByRole('row', { name: /Change owner.*carla.*rejected.*100002/ }))
        },
      ],
      'see whether callbacks arrive': [
        1,
        0,
        async ({ click, see }) => {
          await click(link('Callbacks'))
          await see(page.getByText(/^[1-9]\d* in the last 5 minutes/))
        },
      ],
      'count the rooms that an account owned last week': [
        1,
        6,
        async ({ click, type, see }) => {
          await type('/lena\n')
          await click(button('Last week'))
          await see(page.getByRole('region', { name: 'Summary' }).getByText('41', { exact: true }).first())
        },
      ],
      'say who owned a room at a time': [
        1,
        23,
        async ({ click, type, see }) => {
          await type('/open\n')
          await click(page.getByLabel('At', { exact: true }))
          await type(`${new Date(now - 3 * dayMs).toISOString().slice(0, 10)} 17:20\n`)
          await see(page.getByText(/17:20:00 UTC, the owner was dora\.$/))
        },
      ],
      'verify an export': [
        2,
        0,
        async ({ click, choose, see }) => {
          await click(link('Audit'))
          await choose(page.getByLabel('Export to verify'), join(given.world.folder, 'export.ndjson'))
          await see(page.getByText(/^Verified/))
        },
      ],
      'review an anomaly': [
        4,
        17,
        async ({ click, type, see }) => {
          const { open } = (await given.world.api('get', '/v1/audit/anomalies/open')).body
          await click(link('Audit'))
          await click(link(/without a note$/))
          await click(page.getByRole('table', { name: 'Anomalies' }).getByRole('checkbox').first())
          await click(page.getByLabel('What you found'))
          await type('network was down\n')
          await see(link(`${open - 1} anomalies without a note`))
        },
      ],
      'make a webhook that delivers': [
        3,
        34,
        async ({ click, type, see }) => {
          await click(link('Webhooks'))
          await click(button('New webhook'))
          await type(`crm\t${receiver.url}\n`)
          await click(button('Send a test'))
          await see(status('Taken'))
        },
      ],
      'see whether the service is healthy': [
        1,
        0,
        async ({ click, see }) => {
          await click(link('Health'))
          await see(status('Working'))
        },
      ],
    }

    it.each(Object.entries(tasks))(
      'when the task is to %s, then the answer takes no more clicks and keys than these',
      async (name, [clicks, keys, perform]) => {
        await page.goto(`${given.world.url}/rooms`)
        await page.getByRole('table', { name: 'Rooms' }).getByRole('link').first().waitFor()
        const hands = createTimedDriver(page)
        await perform(hands)
        const { seconds, waited } = hands.spent()
        sum += seconds + waited
        report.push(`${(seconds + waited).toFixed(1).padStart(5)} s, of which the page took ${waited.toFixed(1)}: ${name}`)
        expect(hands.spent()).toMatchObject({ clicks, keys })
      },
    )
  })
})
