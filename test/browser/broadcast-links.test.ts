import type { Locator, Page } from 'playwright-core'
import { beforeAll, describe, expect, it } from 'vitest'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { buildCreateCallback, buildDestroyCallback, sendCallbacks } from '../support/steps/on-air-steps.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { createThrottleSteps } from '../support/steps/throttle-steps.js'
import { openConsole, openConsoleAs, setUpBrowserAndService } from './console.js'

const findRow = (page: Page, text: string | RegExp): Locator => page.getByRole('row').filter({ hasText: text }).first()

/** Follows the link to a room, and returns the number of the broadcast that opens. */
const followLink = async (container: Locator, roomId: string): Promise<number> => {
  await container.locator(`a[href^="/rooms/${roomId}"]`).first().click()
  return Number(await container.page().getByRole('combobox', { name: 'Broadcast', exact: true }).inputValue())
}

withRequiredPrograms(['chromium'], 'links to broadcasts', () => {
  describe.each([0, 20_000, -20_000])("a command's link, if our clock is off by %i ms", (offsetMs) => {
    const settings = { RECONCILE_RATE: '0', CONFIRMATION_TIMEOUT_MS: '600000' }
    const setup = setUpBrowserAndService(settings, { now: () => Date.now() + offsetMs })
    beforeAll(async () => {
      const steps = createThrottleSteps(setup.world)
      const send = (name: string, request) => request.set('On-Behalf-Of', name)
      const confirm = (name: string, request) => send(name, request).set('Prefer', 'wait=30').expect(200)
      const confirmByCheck = async (name: string, request) => {
        await steps.setFaults({ drop: 1 })
        const { body } = await send(name, request).expect(202)
        await steps.reconcile('stage').expect(200)
        expect((await steps.waitForOutcome(body.operationId)).confirmation.source).toBe('reconciliation')
        await steps.setFaults()
      }
      for (const life of [1, 2]) {
        await confirm(`create-${life}`, steps.create('stage'))
        await steps.sendRejected(() => send(`rejected-${life}`, steps.changeOwner('stage', 'ben')), { code: 100002, status: 422 })
        await confirmByCheck(`checked-${life}`, steps.update('stage', { roomName: `Show ${life}` }))
        await (life === 1 ? confirm : confirmByCheck)(`takedown-${life}`, steps.destroy('stage'))
      }
      await confirm('create-3', steps.create('stage'))
    })

    it('opens the broadcast that lists the command', async () => {
      const page = await openConsoleAs('investigator', setup, '/audit/commands')
      for (const name of [
        'create-3',
        ...[1, 2].flatMap((life) => ['create', 'rejected', 'checked', 'takedown'].map((kind) => `${kind}-${life}`)),
      ]) {
        const life = await followLink(findRow(page, name), 'stage')
        expect([name, life]).toEqual([name, Number(name.at(-1))])
        await page.getByRole('region', { name: 'Operations', exact: true }).getByText(name).waitFor()
        await page.goBack()
      }
    })
  })

  describe('a link from a past event', () => {
    const setup = setUpBrowserAndService({ RECONCILE_RATE: '0' })
    const start = Date.now() - 3_600_000
    const operations = {}
    beforeAll(async () => {
      const steps = createRoomSteps(setup.world)
      const confirm = async (request) => (await request.set('Prefer', 'wait=30').expect(200)).body
      await confirm(steps.create('stage', { owner: 'first' }))
      await steps.create('stage', { owner: 'rival' }).expect(409)
      operations.takedown = await confirm(steps.destroy('stage').query({ reason: 'Spam' }))
      await confirm(steps.create('stage', { owner: 'second' }).set('On-Behalf-Of', 'opener'))
      await confirm(steps.destroy('stage'))
      await confirm(steps.create('stage', { owner: 'third' }))
      // The first broadcast's destroy arrives after the second broadcast has begun.
      await sendCallbacks(
        setup.world,
        buildCreateCallback('hall', 'anna', start),
        buildCreateCallback('hall', 'ben', start + 5_000),
        buildDestroyCallback('hall', start + 2_000),
      )
    })

    it.each([
      ['/operations', 'Spam', 'stage', 1],
      ['/audit/people?person=opener', 'requested', 'stage', 2],
      ['/audit/people?person=anna', 'Room created', 'hall', 1],
      ['/audit/anomalies', 'Room destroyed', 'hall', 1],
      ['/accounts/second?tab=events', 'created', 'stage', 2],
      ['/feed?roomId=hall', 'Room destroyed', 'hall', 1],
      ['/callbacks', /DestroyRoom.*hall/, 'hall', 1],
    ])('on %s opens the broadcast of the row with "%s"', async (path, text, roomId, life) => {
      const page = await openConsole(setup.browser, setup.world, path)

      expect(await followLink(findRow(page, text), roomId)).toBe(life)
    })

    it("opens the broadcast from the overview's failed commands, an event's page, and an owner lookup", async () => {
      const page = await openConsoleAs('investigator', setup, '/overview')
      expect(await followLink(page.getByRole('listitem').filter({ hasText: 'Create room' }), 'stage')).toBe(1)

      await page.goto(`${setup.world.url}/events/${operations.takedown.confirmation.eventId}`)
      expect(await followLink(page.getByRole('main'), 'stage')).toBe(1)

      await page.goto(`${setup.world.url}/audit?room=hall&at=${new Date(start + 1_000).toISOString()}`)
      expect(await followLink(page.getByRole('main'), 'hall')).toBe(1)
    })

    it('shows all broadcasts if the command no longer exists', async () => {
      const page = await openConsoleAs('analyst', setup, `/rooms/stage?operationId=${crypto.randomUUID()}`)

      expect(await page.getByRole('combobox', { name: 'Broadcast', exact: true }).inputValue()).toBe('all')
    })

    it('stays plain text for an auditor, who cannot open rooms', async () => {
      const page = await openConsoleAs('auditor', setup, '/audit/commands')

      expect(await findRow(page, 'Spam').innerText()).toContain('stage')
      expect(await page.locator('a[href^="/rooms"]').count()).toBe(0)
    })
  })
})
