import type { Page } from 'playwright-core'
import { describe, expect, it } from 'vitest'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { openConsoleAs, setUpBrowserAndService } from './console.js'

withRequiredPrograms(['chromium'], 'the API documentation page', () => {
  describe('the API documentation page', () => {
    const setup = setUpBrowserAndService()

    it("expands only the commands and queries, and names the client's methods", async () => {
      const page = await setup.browser.open()
      await page.goto(`${setup.world.url}/docs`)
      await page.getByText('listRooms', { exact: true }).waitFor()

      expect(await page.locator('[data-tag][data-is-open=true] > a').allTextContents()).toEqual(['commands', 'queries'])
      expect(await page.locator('[data-tag=OwnerChanges][data-is-open=false]').count()).toBe(1)
      expect(await page.locator('.info').textContent()).toContain('room-ledger-client')
    })

    const tryOut = async (page: Page, operationId: string) => {
      const section = page.locator(`.opblock[id$="-${operationId}"]`)
      await section.locator('.opblock-summary-control').click()
      await section.getByRole('button', { name: 'Try it out' }).click()
      return section
    }

    it('executes a read and each command with an ordinary key, and sends only the required values', async () => {
      const page = await openConsoleAs('support', setup)
      await page.context().clearCookies()
      await page.goto(`${setup.world.url}/docs`)
      await page.getByRole('button', { name: 'Authorize' }).first().click()
      await page.locator('.modal-ux input').fill(`support-${setup.world.secret}`)
      await page.getByRole('button', { name: 'Apply credentials' }).click()
      await page.locator('.modal-ux').getByText('Close', { exact: true }).click()

      const execute = async (operationId: string, expectedBody?: object, enteredBody?: object) => {
        const section = await tryOut(page, operationId)
        if (operationId !== 'createRoom' && operationId !== 'listRooms') {
          await section.getByPlaceholder('roomId').fill('live-42')
        }
        const prefilledBody = expectedBody && JSON.parse(await section.locator('textarea').inputValue())
        expect(prefilledBody).toEqual(expectedBody)
        if (enteredBody) {
          await section.locator('textarea').fill(JSON.stringify(enteredBody))
        }
        const [response] = await Promise.all([page.waitForResponse(/\/v1\//), section.getByRole('button', { name: 'Execute' }).click()])
        const request = response.request()
        expect([operationId, response.ok(), new URL(request.url()).search]).toEqual([operationId, true, ''])
        expect(request.postDataJSON()).toEqual(enteredBody ?? expectedBody ?? null)
        expect(Object.keys(request.headers()).filter((name) => /^(on-behalf-of|if-|prefer|idempotency)/.test(name))).toEqual([])
        const result = await response.json()
        return result.operationId ? (await createRoomSteps(setup.world).waitForOutcome(result.operationId)).status : result
      }
      expect(await execute('createRoom', { roomId: 'live-42', seatTemplate: 'VideoDynamicGrid9Seats' })).toBe('confirmed')
      expect(await execute('updateRoom', {}, { roomName: 'Evening' })).toBe('confirmed')
      expect(await execute('changeOwner', { newOwner: 'bob' })).toBe('confirmed')
      expect(await execute('getRoom')).toMatchObject({ owner: 'bob', info: { roomName: 'Evening' } })
      expect(await execute('listRooms')).toMatchObject({ items: [{ roomId: 'live-42' }] })
      expect(await execute('destroyRoom')).toBe('confirmed')
    })

    it('has no example or default that the page would send for an optional parameter or field', async () => {
      const { paths, components } = (await setup.world.anonymous.get('/openapi.json')).body
      const prefilled = Object.values(paths)
        .flatMap((path) => Object.values(path))
        .flatMap(({ operationId, parameters, requestBody }) => {
          const content = requestBody?.content['application/json']
          const schema = components.schemas[content?.schema.$ref?.split('/').at(-1)]
          const fields = schema ? Object.keys(content.example ?? schema.default ?? schema.properties) : []
          const hasValue = (item) => ['example', 'examples', 'default'].some((key) => key in item || key in item.schema)
          return [
            ...parameters.filter((item) => !item.required && hasValue(item)).map(({ name }) => name),
            ...fields.filter((name) => !schema.required?.includes(name)),
          ].map((name) => `${operationId} ${name}`)
        })
      expect(prefilled).toEqual([])
    })
  })
})
