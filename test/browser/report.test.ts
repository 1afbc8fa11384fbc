import { readFile } from 'node:fs/promises'
import type { AxeResults } from 'axe-core'
import { beforeAll, describe, expect, it } from 'vitest'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { setUpBrowserAndService } from './console.js'

withRequiredPrograms(['chromium'], 'the printable audit report', () => {
  describe('the printable report of a room with three owners', () => {
    const setup = setUpBrowserAndService()
    beforeAll(async () => {
      const sendCommand = (method: 'post' | 'put' | 'delete', path: string, body?: object) =>
        setup.world.api(method, path).set('Prefer', 'wait=10').send(body).expect(200)
      await sendCommand('post', '/v1/rooms', { roomId: 'printed', seatTemplate: 'Karaoke', owner: 'anna', roomName: 'Morning show' })
      for (const newOwner of ['ben', 'carl']) {
        await sendCommand('put', '/v1/rooms/printed/owner', { newOwner, reason: 'on leave' })
      }
      await sendCommand('delete', '/v1/rooms/printed')
    })

    it('is styled, passes accessibility checks at desktop and phone widths, and prints on one page', async () => {
      const page = await setup.browser.open()
      await page.setExtraHTTPHeaders({ Authorization: `Bearer ${setup.world.secret}` })
      await page.goto(`${setup.world.url}/v1/audit/report?roomId=printed`)
      expect(await page.evaluate(`getComputedStyle(document.querySelector('table')).borderCollapse`)).toBe('collapse')
      await page.evaluate(await readFile('node_modules/axe-core/axe.min.js', 'utf8'))
      for (const width of [1100, 390]) {
        await page.setViewportSize({ width, height: 844 })
        const { violations } = await page.evaluate<AxeResults>('axe.run()')
        expect(violations).toEqual([])
        expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(width)
      }
      const pdf = await page.pdf({ preferCSSPageSize: true })
      expect(pdf.toString('latin1').match(/\/Type\s*\/Page\b/g)).toHaveLength(1)
      await page.close()
    })
  })
})
