import { readFile } from 'node:fs/promises'
import type { Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { buildCreateCallback, sendCallbacks } from '../support/steps/on-air-steps.js'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { expectAccessible, getSubmitButton, scopesByRole, setUpBrowserAndService, type Role } from './console.js'
import { startIdentityProvider } from './identity-provider.js'

const toEmployee = (role: string) => ({ sub: `f3a1c9e2-${role}`, name: `${role}@example.org`, roles: scopesByRole[role] })
const agent = toEmployee('support')

withRequiredPrograms(['chromium'], 'the statements of the console', () => {
  describe('the console of a person with a company account and one role', () => {
    const setup = setUpBrowserAndService()
    let provider: Awaited<ReturnType<typeof startIdentityProvider>>
    beforeAll(async () => {
      const { world } = setup
      provider = await startIdentityProvider(world.url, Object.keys(scopesByRole).map(toEmployee))
      await world.restart({
        PORT: new URL(world.url).port,
        ...provider.env,
        OIDC_PERMISSIONS_CLAIM: 'roles',
        OIDC_SCOPE: 'profile offline_access admin',
      })
      await transferInConsole('handed-over', 'ben', 'T-1')
    })
    afterAll(() => provider.close())

    const openSignIn = async (path: string): Promise<Page> => {
      const page = await setup.browser.open()
      await page.context().clearCookies()
      await page.addInitScript(`localStorage.preferences ??= '{"language":"en","zone":"utc"}'`)
      await page.goto(setup.world.url + path)
      return page
    }
    const signInAs = async (role: Role, path: string): Promise<Page> => {
      const page = await openSignIn(path)
      await page.getByRole('link', { name: 'Sign in with your company account' }).click()
      await page.getByLabel('Employee').fill(toEmployee(role).sub)
      await page.getByRole('button', { name: 'Continue' }).click()
      await page.getByRole('navigation').waitFor()
      return page
    }
    const transferInConsole = async (roomId: string, newOwner: string, reason: string): Promise<void> => {
      await createRoomSteps(setup.world).prepare('change-owner', roomId)
      await using page = await signInAs('support', `/rooms/${roomId}`)
      await page.getByRole('button', { name: 'Change owner' }).click()
      await page.getByLabel('New owner').fill(newOwner)
      await page.getByLabel('Reason').fill(reason)
      await getSubmitButton(page).click()
      await page.getByText(`The owner is ${newOwner}.`).waitFor()
    }
    const listLinkedSections = async (page: Page): Promise<string[]> => {
      await page.locator('.loading').first().waitFor({ state: 'detached' })
      const paths = await page.locator('a[href^="/"]').evaluateAll((links) => links.map((link) => link.pathname.split('/')[1]))
      return paths.filter((section) => !['', 'audit', 'events', 'coverage', 'docs', 'v1'].includes(section))
    }

    it('offers company sign-in before the API key', async () => {
      await using page = await openSignIn('/')
      await page.getByLabel('API key').waitFor()
      expect(await page.locator('.card :is(a, button)').allTextContents()).toEqual(['Sign in with your company account', 'Sign in'])
      await expectAccessible(page)
    })

    it.each([
      ['auditor', '/audit/owner-changes?by=', '1 owner change'],
      ['auditor', '/audit/commands?requestedBy=', '1 command'],
      ['auditor', '/audit/people?person=', '1 action'],
      ['analyst', '/operations?requestedBy=', 'T-1'],
    ] as const)('lets the %s filter %s by the name that the list shows', async (role, path, match) => {
      await using page = await signInAs(role, path + agent.name)
      await page.locator('main :is(table, .empty)').first().waitFor()

      const text = await page.getByRole('main').innerText()
      expect(text).toContain(match)
      expect(await page.getByRole('table').innerText()).toContain(agent.name)
      expect(text).not.toContain(agent.sub)
    })

    it('finds a name in the access log, and loads new entries when the auditor asks again', async () => {
      const { name } = toEmployee('auditor')
      await using page = await signInAs('auditor', '/audit/access-log')
      await page.getByLabel('Key or account').fill(name)
      await page.getByRole('button', { name: 'Show' }).click()
      await page.locator('main :is(table, .empty:not(:has(svg)))').waitFor()
      await page.evaluate("fetch('/v1/audit/report?roomId=unheard-of').then(({ status }) => status)")

      await page.getByRole('button', { name: 'Show' }).click()

      await page.getByRole('row', { name: `${name} Opened a printable report Failed (404)` }).waitFor()
    })

    it('tells an auditor who acted and why, in the lookup and on the evidence page', async () => {
      const at = (await createRoomSteps(setup.world).getOwners('handed-over')).items.at(-1).since
      await using page = await signInAs('auditor', `/audit?room=handed-over&at=${at}`)
      const lookup = page.getByRole('region', { name: 'Owner lookup' })
      await lookup.getByRole('status').waitFor()

      const { sentence } = (await setup.world.api('get', `/v1/audit/owner?roomId=handed-over&at=${at}`)).body
      expect(await lookup.textContent()).toMatch(new RegExp(`Requested by ${agent.name}T-1`))
      expect((await lookup.getByRole('status').textContent())!.startsWith(sentence)).toBe(true)
      await expectAccessible(page)

      await lookup.getByRole('link', { name: 'Callback' }).click()
      await page.getByRole('heading', { name: 'Owner changed' }).waitFor()
      const details = await page.locator('.card').textContent()
      expect(details).toContain(`${agent.name} changed the owner from anna to ben.`)
      expect(details).toContain(`${agent.name} (${agent.sub})`)
      expect(details).toContain('ReasonT-1')
      expect(await listLinkedSections(page)).toEqual([])
    })

    it('does not name the vendor as the author of a change that a check found', async () => {
      const steps = createRoomSteps(setup.world)
      await steps.prepare('change-owner', 'unreported')
      await steps.setFaults({ drop: 1 })
      await steps.actAtVendor('transferOwner', 'unreported', { newOwner: 'dora' })
      await steps.setFaults()
      await steps.reconcile('unreported').expect(200)

      await using page = await signInAs('analyst', '/rooms/unreported')

      for (const name of ['Owner trail', 'History']) {
        const rows = await page.getByRole('table', { name }).textContent()
        expect(rows).toContain('Not reported')
        expect(rows).not.toContain('The vendor')
      }
    })

    it('offers an auditor no link to a page that needs rooms:read', async () => {
      await using page = await signInAs('auditor', '/audit')
      const lookup = `?room=handed-over&at=${new Date().toISOString()}`
      for (const path of ['/owner-changes', `/people?person=${agent.name}`, '/anomalies?routine=show', lookup]) {
        await page.goto(`${setup.world.url}/audit${path}`)
        await page.getByRole('table').waitFor()
        expect([path, await listLinkedSections(page)]).toEqual([path, []])
      }
    })

    it("tells an auditor who typed a room's name to enter its ID", async () => {
      await using page = await signInAs('auditor', `/audit?room=First&at=${new Date().toISOString()}`)
      expect(await page.getByRole('status').textContent()).toMatch(/no record of room First.*enter the ID/)
    })

    it('warns that an erasure removes reasons, and then calls them erased', async () => {
      const steps = createRoomSteps(setup.world)
      await transferInConsole('shared', 'leaving-host', 'T-2')
      await steps.destroy('shared').set('Prefer', 'wait=10').expect(200)
      await steps.create('fan-room', { roomName: 'We miss leaving-host' }).set('Prefer', 'wait=10').expect(200)
      await steps.destroy('fan-room').set('Prefer', 'wait=10').expect(200)
      {
        await using page = await signInAs('operator', '/accounts/leaving-host')
        await page.getByRole('button', { name: 'Erase this account' }).click()
        const mentions = page.getByRole('dialog').getByRole('list', { name: /mentions in other text/ })
        await mentions.waitFor()
        expect(await page.getByRole('dialog').textContent()).toMatch(/lose their text: the reasons .* legal holds/)
        expect(await mentions.getByRole('listitem').allTextContents()).toEqual(['We miss leaving-hostfan-room · roomName · 3 times'])
        await page.getByLabel('Replace these mentions too').check()
        await page.getByLabel('Reason').fill('T-3')
        await page.getByLabel('to confirm').fill('leaving-host')
        await getSubmitButton(page).click()
        await page.getByText('Account erased.').waitFor()
      }
      {
        await using page = await signInAs('auditor', '/audit/owner-changes?roomId=shared')
        expect(await page.getByRole('table').textContent()).toContain(`Requested by ${agent.name}Reason erased`)
        await page.goto(`${setup.world.url}/v1/audit/report?roomId=shared`)
        expect(await page.getByRole('row', { name: agent.name }).textContent()).toContain('Reason: erased')
      }
      await using page = await signInAs('analyst', '/rooms/shared')
      const destroy = page.getByRole('region', { name: 'History' }).getByRole('row', { name: 'Room destroyed' })
      expect(await destroy.textContent()).toMatch(/Later erased from this event: .*Name/)
      expect(await destroy.locator('del').count()).toBe(0)
      expect(await page.getByRole('region', { name: 'Current state' }).textContent()).toContain('Nameerased')
      for (const name of ['Owner trail', 'Operations', 'History']) {
        expect(await page.getByRole('region', { name }).getByRole('table').textContent()).toContain('Reason erased')
      }
    })

    it('includes a broadcast from after the page was opened in the pay statement, and in the page on return', async () => {
      // The period includes tomorrow, in case the test runs at midnight.
      const today = new Date().toISOString().slice(0, 10)
      const tomorrow = new Date(Date.now() + 86_400_000).toISOString().slice(0, 10)
      await using page = await signInAs('analyst', `/broadcasts?from=${today}&to=${tomorrow}`)
      await page.getByRole('link', { name: 'Export owner totals' }).waitFor()
      await sendCallbacks(setup.world, buildCreateCallback('late-show', 'late-host', Date.now()))
      await expect.poll(async () => (await setup.world.api('get', '/v1/broadcasts?owner=late-host')).body.items).toHaveLength(1)

      const [download] = await Promise.all([page.waitForEvent('download'), page.getByRole('link', { name: 'Pay statement' }).click()])
      expect(await readFile(await download.path(), 'utf8')).toContain('late-host')

      await page.evaluate("dispatchEvent(new Event('focus'))")
      await page.getByRole('table', { name: 'By owner' }).getByText('late-host').waitFor()
    })

    it('keeps the selected month on a page that stays open into the next one', async () => {
      await using page = await signInAs('analyst', '/broadcasts?period=month')
      const statement = page.getByRole('link', { name: 'Pay statement' })
      await page.getByText('Figures as of').waitFor()
      const url = await statement.getAttribute('href')

      await page.evaluate(`{
        const SystemDate = Date
        globalThis.Date = class extends SystemDate {
          constructor(...values) { super(...(values.length > 0 ? values : [SystemDate.now() + 32 * 86_400_000])) }
        }
        dispatchEvent(new Event('focus'))
      }`)

      await page.getByText('Figures as of').waitFor({ state: 'detached' })
      expect(await statement.getAttribute('href')).toBe(url)
    })

    it('tells an operator since when a callback type is missing, hides empty sections, and offers the legal holds', async () => {
      await using page = await signInAs('operator', '/callbacks')
      await page.getByRole('region', { name: 'Callback URL' }).waitFor()

      expect(await page.getByRole('main').textContent()).toContain('Not received since the service started on')
      expect(await page.getByRole('region', { name: /Rejected|Quarantine/ }).count()).toBe(0)
      expect(await page.getByRole('link', { name: 'Audit' }).getAttribute('href')).toBe('/audit/legal-holds')
    })

    it('updates the room list after a proxy interrupted the event stream', async () => {
      const steps = createRoomSteps(setup.world)
      await steps.prepare('change-owner', 'missed')
      await using page = await signInAs('developer', '/overview')
      const isStream = (url: URL) => url.pathname === '/v1/events/stream'
      await page.route(isStream, (route) => route.fulfill({ status: 502 }))
      await page.goto(`${setup.world.url}/rooms?q=missed`)
      await page.getByRole('table').getByText('anna').waitFor()
      await steps.changeOwner('missed', 'carla').set('Prefer', 'wait=10').expect(200)

      await page.unroute(isStream)

      await expect.poll(() => page.getByRole('table').textContent()).toContain('carla')
    })

    it('reviews only the selected anomalies of an event that has several', async () => {
      const start = Date.now() - 3_600_000
      for (const RoomId of ['odd-1', 'odd-2']) {
        const change = { RoomId, OriginalOwner_Account: 'ben', CurrentOwner_Account: 'carla', EventTime: start + 1000 }
        await sendCallbacks(setup.world, buildCreateCallback(RoomId, 'anna', start), {
          CallbackCommand: 'Live.CallbackAfterChangeOwner',
          ...change,
        })
      }
      const listReviewed = async () =>
        (await setup.world.api('get', '/v1/audit/anomalies?reviewed=true')).body.items.map(({ roomId, kind }) => `${roomId} ${kind}`)
      await using page = await signInAs('auditor', '/audit/anomalies')
      await page.getByRole('checkbox', { name: 'odd-1: The owner changed' }).check()
      await page.getByRole('checkbox', { name: 'odd-2: The callback for “Owner changed”' }).check()
      await page.getByLabel('Review note').fill('Checked')
      await page.getByRole('button', { name: 'Mark 2 as reviewed' }).click()
      await page.getByLabel('Review note').waitFor({ state: 'detached' })

      await expect.poll(async () => (await listReviewed()).length).toBeGreaterThanOrEqual(2)
      expect((await listReviewed()).toSorted()).toEqual(['odd-1 owner-gap', 'odd-2 late-callback'])
    })
  })
})
