import type { Locator } from 'playwright-core'
import { beforeAll, describe, expect, it } from 'vitest'
import { eventually } from '../support/eventually.js'
import { needing } from '../support/needing.js'
import { stepsIn } from '../support/steps.js'
import { openConsole, setUpBrowserAndService } from './console.js'

needing(['chromium'], 'looking back in a browser', () => {
  describe('given a room with two lives, of which the second has ended too', () => {
    const given = setUpBrowserAndService()
    /** When the first life ended. */
    let ended: string
    beforeAll(async () => {
      const { create, giveTo, destroy, room } = stepsIn(given.world)
      const done = (request: ReturnType<typeof create>) => request.set('Prefer', 'wait=10').expect(200)
      await done(create('twice'))
      await done(giveTo('twice', 'ben'))
      await done(destroy('twice'))
      ended = (await room('twice')).destroyedAt
      await done(create('twice', { owner: 'carla' }))
      await done(destroy('twice'))
    })

    const open = (search = '') => openConsole(given.browser, given.world, `/rooms/twice${search}`)
    const justBefore = () => new Date(Date.parse(ended) - 1).toISOString()

    it('then it has a last owner, and none now', async () => {
      const page = await open()
      await page.getByText('The room is destroyed. Its last owner was carla.').waitFor()
      await page.close()
    })

    it('when the moment lies in the first life, then the trail is that of the first', async () => {
      const page = await open(`?at=${justBefore()}`)
      await page.getByText('the owner was ben.').waitFor()
      await page.getByRole('table', { name: 'Owner trail' }).getByRole('link', { name: 'ben' }).first().waitFor()
      await page.goto(`${given.world.url}/rooms/twice?at=${ended}`)
      await page.getByText('the room was already destroyed. Its last owner was ben.').waitFor()
      await page.close()
    })

    it('when the moment lies before its first event, then one sentence says so', async () => {
      const page = await open('?at=2020-01-01')
      await page.getByText('Room not known at that time').waitFor()
      await page.getByRole('alert').first().waitFor()
      await page.waitForLoadState('networkidle')
      // It is read once more when the page begins to follow the feed.
      await eventually(
        () => page.getByRole('alert').count(),
        (count) => count === 1,
      )
      await page.close()
    })

    it('given a change that only a look at the vendor found, then the history says between which times it happened', async () => {
      const { create, act, faults, reconcile } = stepsIn(given.world)
      await create('found').set('Prefer', 'wait=10').expect(200)
      await faults({ drop: 1 })
      await act('transferOwner', 'found', { newOwner: 'ben' })
      await reconcile('found').expect(200)
      await faults()
      const page = await openConsole(given.browser, given.world, '/rooms/found')
      const change = page.getByRole('table', { name: 'History' }).getByRole('row', { name: 'Owner changed' })
      expect(await change.innerText()).toMatch(/between .+ and /)
      await page.close()
    })

    it('given two owners and a late change, then the parts of the band differ in colour, and what was true is not crossed out', async () => {
      const begun = Date.now() - 60_000
      const report = (command: string, after: number, body: object) =>
        given.world
          .callback({ CallbackCommand: `Live.CallbackAfter${command}`, EventTime: begun + after, Operator_Account: 'maya', ...body })
          .expect(200)
      const rename = (after: number, RoomName: string) => report('UpdateRoomInfo', after, { RoomInfo: { RoomId: 'handed', RoomName } })
      await report('CreateRoom', 0, { RoomInfo: { RoomId: 'handed', RoomType: 'Live', Owner_Account: 'maya' } })
      await report('ChangeOwner', 20_000, { RoomId: 'handed', OriginalOwner_Account: 'maya', CurrentOwner_Account: 'ana' })
      await rename(40_000, 'Second name')
      await rename(30_000, 'First name')
      const page = await openConsole(given.browser, given.world, '/rooms/handed')
      const late = page.getByRole('table', { name: 'History' }).getByRole('listitem').filter({ hasText: 'a newer value was already known' })
      expect(await late.textContent()).toContain('First name')
      const stylesOf = (items: Locator, name: string) =>
        items.evaluateAll(
          (all, property) => all.map((item) => item.ownerDocument.defaultView!.getComputedStyle(item).getPropertyValue(property)),
          name,
        )
      expect(await stylesOf(late, 'text-decoration-line')).toEqual(['none'])
      const parts = page.getByRole('list', { name: 'Owners over time' }).getByRole('listitem')
      await parts.nth(1).waitFor()
      expect(await parts.allTextContents()).toEqual(['maya', 'ana'])
      expect(new Set(await stylesOf(parts, 'background-color')).size).toBe(2)
      await page.close()
    })

    it('when the address holds what is no time, then the page says so, and shows the room as it is now', async () => {
      const page = await open('?at=yesterday')
      await page.getByText('Enter a time such as').waitFor()
      await page.getByText('Its last owner was carla.').waitFor()
      await page.close()
    })
  })
})
