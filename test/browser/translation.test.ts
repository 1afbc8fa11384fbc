import { describe, expect, it } from 'vitest'
import { buildCreateCallback, sendCallbacks } from '../support/steps/on-air-steps.js'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { openConsoleAs, setUpBrowserAndService } from './console.js'

withRequiredPrograms(['chromium'], 'page translation', () => {
  describe("the browser's page translation", () => {
    const setup = setUpBrowserAndService({ RECONCILE_RATE: '0' })

    it('may not replace the text that the console updates later', async () => {
      await sendCallbacks(setup.world, buildCreateCallback('hall', 'anna', Date.now()))
      const owner = (await openConsoleAs('analyst', setup, '/rooms/hall')).getByText('anna').first()

      expect(await owner.evaluate((element) => element.translate)).toBe(false)
    })
  })
})
