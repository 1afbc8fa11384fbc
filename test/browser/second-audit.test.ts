import { spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { beforeAll, describe, expect, it } from 'vitest'
import { messageCatalogs } from '#audit/export/verify'
import { verifierTexts } from '../../apps/console/src/texts/verifying.js'
import { createAuditSteps } from '../support/steps/audit-steps.js'
import { verifierNode } from '../support/programs/verifier-node.js'
import { forgeOwner } from '../support/faults/forge-owner.js'
import { buildCreateCallback, buildDestroyCallback, sendCallbacks } from '../support/steps/on-air-steps.js'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { expectAccessible, openConsoleAs, setUpBrowserAndService } from './console.js'

const withoutLayout = (text: string): string => text.replaceAll(/^- |\s/gm, '')

withRequiredPrograms(['chromium'], 'a second audit', () => {
  describe('a second audit, after an erasure and late callbacks', () => {
    const setup = setUpBrowserAndService({ RECONCILE_RATE: '0' })
    const toPath = (name: string): string => join(setup.world.directory, name)

    beforeAll(async () => {
      const { world } = setup
      const steps = createRoomSteps(world)
      await steps.create('show').set('Prefer', 'wait=10').expect(200)
      await steps.changeOwner('show', 'ben').set('Prefer', 'wait=10').expect(200)
      const download = async (name: string, query = {}) => {
        const headers = { Authorization: `Bearer ${world.secret}` }
        writeFileSync(
          toPath(name),
          await (await fetch(`${world.url}/v1/audit/evidence?${new URLSearchParams(query)}`, { headers })).bytes(),
        )
      }
      await download('earlier.zip')
      const { note } = await createAuditSteps(world).signCheckpoint()
      await world.api('post', '/v1/erasures').send({ account: 'anna', reason: 'Request 17' }).expect(202)
      await sendCallbacks(
        world,
        buildCreateCallback('show', 'ida', Date.now() - 900_000),
        buildDestroyCallback('show', Date.now() - 800_000),
      )
      await download('evidence.zip', { roomId: 'show', checkpoint: note })
      await download('whole.zip')
      await world.restart({}, () =>
        forgeOwner(world.store.env.EVENT_STORE_URL.replace('sqlite:', ''), world.directory, 'show', 'ben', 'zora'),
      )
      await download('forged.zip')
      writeFileSync(toPath('checkpoint.txt'), note)
    })

    it.each(['en', 'zh'])('points to the second field if both files are selected in the first (%s)', async (language) => {
      const page = await setup.browser.open()
      await page.goto(pathToFileURL('libs/audit/verify.html').href)
      if (language === 'zh') {
        await page.getByText(verifierTexts.en.otherLanguage).click()
      }
      const { exportToVerify, keptCheckpoint } = verifierTexts[language]
      await page.getByLabel(exportToVerify).setInputFiles([toPath('whole.zip'), toPath('earlier.zip')])
      await page.getByRole('alert').getByText(keptCheckpoint).waitFor()

      await page.getByLabel(exportToVerify).setInputFiles(toPath('whole.zip'))
      await page.getByLabel(keptCheckpoint).setInputFiles(toPath('earlier.zip'))
      await page.getByText(messageCatalogs[language]['own-export']).waitFor()
      const guide = readFileSync('docs/how-to/verify-an-export.md', 'utf8')
      expect([verifierTexts.en.exportToVerify, verifierTexts.en.keptCheckpoint].filter((label) => !guide.includes(label))).toEqual([])
    })

    it.each(['en', 'zh'])('gives the same report in the command, the script, the console, and the offline page (%s)', async (language) => {
      const [texts, messages] = [verifierTexts[language], messageCatalogs[language]]
      const verify = async (name: string, option: string, kept: string, ...extraArgs: string[]) => {
        const args = [toPath(name), option, toPath(kept), '--language', language]
        const result = await createAuditSteps(setup.world).run(['verify', ...args, ...extraArgs])
        const script = spawnSync(verifierNode, ['libs/audit/verify.mjs', ...args], { encoding: 'utf8' })
        expect(script).toMatchObject({ status: result.code, stdout: result.stdout })
        return result
      }
      const { stdout } = await verify('evidence.zip', '--checkpoint', 'checkpoint.txt', '--csv', toPath(`${language}.csv`))
      expect(stdout).toMatch(new RegExp(`- ida.*${messages['mark-added']}.*\n- erased:1.*${messages['mark-rewritten']}`))
      const honest = await verify('whole.zip', '--earlier', 'earlier.zip')
      const forged = await verify('forged.zip', '--earlier', 'earlier.zip')
      expect(honest).toMatchObject({ code: 0, stdout: expect.stringMatching(/erased:1.*anna[^]*show +RoomCreated +ida/) })
      expect(forged).toMatchObject({ code: 1, stdout: expect.stringMatching(/show.*data\.to.*"ben".*"zora"/) })

      const page = await openConsoleAs('auditor', setup, '/audit')
      const expectSameReport = async () => {
        await page.getByLabel(texts.exportToVerify).setInputFiles(toPath('evidence.zip'))
        await page.getByText(messages['enclosed-checkpoint']).waitFor()
        await page.getByLabel(texts.keptCheckpoint).setInputFiles(toPath('checkpoint.txt'))
        await page.getByText(messages['own-checkpoint']).waitFor()
        const parts = await page.locator('.verifier-report > :not(.report-actions)').allTextContents()
        expect(withoutLayout(parts.join(''))).toBe(withoutLayout(stdout))
        const [download] = await Promise.all([page.waitForEvent('download'), page.getByText(texts.saveCsv).click()])
        expect(readFileSync(await download.path(), 'utf8')).toBe(readFileSync(toPath(`${language}.csv`), 'utf8'))
        await expectAccessible(page)

        const readParts = (outcome: string) => page.locator(`.is-${outcome} > :not(.report-actions)`).allTextContents()
        await page.getByLabel(texts.exportToVerify).setInputFiles(toPath('whole.zip'))
        await page.getByLabel(texts.keptCheckpoint).setInputFiles(toPath('earlier.zip'))
        await page.getByText(messages['own-export']).waitFor()
        expect(withoutLayout((await readParts('to-review')).join(''))).toBe(withoutLayout(honest.stdout))
        await expectAccessible(page)

        await page.getByLabel(texts.exportToVerify).setInputFiles(toPath('forged.zip'))
        await page.getByText(messages['forgery-advice']).waitFor()
        expect(withoutLayout((await readParts('rejected')).join(''))).toBe(withoutLayout(forged.stdout))
      }
      await page.evaluate(`localStorage.preferences = '{"language":"${language}","zone":"utc"}'`)
      await page.reload()
      await expectSameReport()

      await page.goto(pathToFileURL('libs/audit/verify.html').href)
      if (language === 'zh') {
        await page.getByRole('button', { name: '中文' }).click()
      }
      await expectSameReport()
    })
  })
})
