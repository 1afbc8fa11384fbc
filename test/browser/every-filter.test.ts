import { globSync, readFileSync } from 'node:fs'
import type { Page } from 'playwright-core'
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { playTakedowns } from '../support/steps/takedown-steps.js'
import { openConsole, setUpBrowserAndService } from './console.js'
import { filterPages, filtersWithoutRow } from './filter-table.js'
import { expectEvidenceOfPage, expectListedFiles, expectTotalsOfPage, readCsv } from './page-files.js'

it('has a row for every filter of every page', () => {
  const namesByComponent = { PeriodPicker: 'period', KindFilter: 'kind', StatusFilter: 'status' }
  const found = globSync('**/*.tsx', { cwd: 'apps/console/src' }).flatMap((file) => {
    const [bar = ''] = /<FilterBar>.*<\/FilterBar>/s.exec(readFileSync(`apps/console/src/${file}`, 'utf8')) ?? []
    const controls = [...bar.matchAll(/<(\w+Filter|PeriodPicker)\s+(?:name="(\w+)")?/g)]
    return controls.map(([, component, name]) => `${file.replaceAll('\\', '/')} ${name ?? namesByComponent[component]}`)
  })
  const listed = [...filterPages.map(({ source, filters }) => [source, Object.keys(filters)]), ...Object.entries(filtersWithoutRow)]

  expect(new Set(found)).toEqual(new Set(listed.flatMap(([source, names]) => names.map((name) => `${source} ${name}`))))
})

withRequiredPrograms(['chromium'], 'filters', () => {
  const setup = setUpBrowserAndService({ RECONCILE_RATE: '0' })
  beforeAll(() => playTakedowns(setup.world))

  describe.for(filterPages)('$path', (filterPage) => {
    const { path, table, file, filters } = filterPage
    const getRows = (page: Page) => page.getByRole('table', { name: table, exact: true }).locator('tbody tr[data-index]')
    const getFigures = (page: Page) => page.locator('main tbody tr, main .figures')
    const open = async (): Promise<Page> => {
      const page = await openConsole(setup.browser, setup.world, path)
      await getRows(page).first().waitFor()
      await page.locator('form.filters details').evaluateAll((all) => all.forEach((details) => details.setAttribute('open', '')))
      return page
    }
    const setFilter = async (page: Page, name: string): Promise<void> => {
      const { label, value } = filters[name]
      const form = page.locator('form.filters')
      const select = form.getByRole('combobox', { name: label, exact: true })
      await ((await select.count()) > 0 ? select.selectOption(value) : form.getByLabel(label, { exact: true }).fill(value))
      await page.waitForURL(({ searchParams }) => searchParams.has(name) && (name !== 'person' || searchParams.get(name) === value))
    }

    it.for(Object.keys(filters))('shows no old figure while %s loads, and then what each of its files has', async (name) => {
      const page = await open()
      const countBefore = await getRows(page).count()
      const { promise: released, resolve: release } = Promise.withResolvers()
      await page.route(/\/v1\//, (route) => released.then(() => route.continue()))
      onTestFinished(() => page.unrouteAll({ behavior: 'ignoreErrors' }))

      await setFilter(page, name)

      await page.locator('main .loading').first().waitFor()
      expect(await getFigures(page).count()).toBe(0)
      release()
      await expect.poll(() => page.locator('main .loading').count()).toBe(0)
      const shownRows = await getRows(page).allTextContents()
      expect(shownRows.length).not.toBe(countBefore)
      // The room list offers no file without a room.
      const control = page.getByText(file, { exact: true })
      const rows = (await control.count()) > 0 ? await readCsv(control) : []
      expect(rows).toHaveLength(shownRows.length)
      expect(rows.filter(({ roomId }) => !shownRows.some((text) => text.includes(roomId)))).toEqual([])
      await expectListedFiles(page, filterPage)
      await expectTotalsOfPage(page, filterPage)
      await expectEvidenceOfPage(page, filterPage)
    })

    it('says that a selection cannot load without a network, and shows it when the network returns', async () => {
      const page = await open()
      await page.context().setOffline(true)
      onTestFinished(() => page.context().setOffline(false))

      await setFilter(page, Object.keys(filters)[0])

      const notice = page.locator('main').getByText('The service is unreachable').first()
      await notice.waitFor()
      expect(await getFigures(page).count()).toBe(0)
      await page.context().setOffline(false)
      await notice.waitFor({ state: 'detached' })
    })
  })
})
