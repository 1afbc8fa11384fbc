/** Compares a page with the files that it offers beside its list. */
import { readFile } from 'node:fs/promises'
import { parse } from 'csv-parse/sync'
import type { Locator, Page } from 'playwright-core'
import { expect } from 'vitest'
import { getButton } from './dialog-table.js'
import { download } from './download.js'
import type { FilterPage } from './filter-table.js'

export const readCsv = async (control: Locator): Promise<Record<string, string>[]> =>
  parse(await readFile(await download(control)), { columns: true, bom: true })

const readQuery = (url: string): Record<string, string> => Object.fromEntries(new URL(url, 'http://localhost').searchParams)

/** Returns what a file selects, without the options for its form. */
const readSelection = async (control: Locator) => {
  const { by: _by, sort: _sort, coHosted: _coHosted, ...selection } = readQuery(await control.getAttribute('href'))
  return selection
}

/** Fails for a file that the page's row in the table does not name. */
export const expectListedFiles = async (page: Page, { file, totals = {}, evidence }: FilterPage): Promise<void> => {
  const controls = await page.locator('main').locator('a[download], a.button[href^="/audit/evidence"]').allTextContents()
  expect(controls.filter((name) => ![file, evidence, ...Object.keys(totals)].includes(name))).toEqual([])
}

/** Names a row as its file does. The table of days has each date in words. */
const toKey = (text: string): string => (/^\w+day, /.test(text) ? new Date(`${text} UTC`).toISOString().slice(0, 10) : text)

/** Returns the names of a table's rows that have broadcasts, each with their number. */
const readShownCounts = async (table: Locator): Promise<Record<string, number>> => {
  const rows = await table.evaluateAll((tables) =>
    tables.flatMap(({ tHead, tBodies }) => {
      const column = [...tHead.rows[0].cells].findIndex(({ textContent }) => textContent.trim() === 'Broadcasts')
      const readName = (cell) => decodeURIComponent(cell.querySelector('a')?.pathname.split('/').at(-1) ?? cell.textContent)
      return [...tBodies[0].querySelectorAll('tr[data-index]')].map(({ cells }) => [readName(cells[0]), Number(cells[column].textContent)])
    }),
  )
  return Object.fromEntries(rows.filter(([name, count]) => name !== 'Total' && count > 0).map(([name, count]) => [toKey(name), count]))
}

export const expectTotalsOfPage = async (page: Page, { file, totals = {} }: FilterPage): Promise<void> => {
  for (const [name, { table, column, tab }] of Object.entries(totals)) {
    await (tab && page.getByRole('tab', { name: tab }).click())
    const control = page.getByRole('link', { name, exact: true })
    expect(await readSelection(control)).toEqual(await readSelection(page.getByText(file, { exact: true })))
    await page.locator('main details').evaluateAll((all) => all.forEach((details) => details.setAttribute('open', '')))
    // The days of one host are that host's rows of the pay statement.
    const rows = (await readCsv(control)).filter(({ broadcasts }) => broadcasts !== '0')
    const rowsByKey = Map.groupBy(rows, (row) => (column === 'key' && row.day) || row[column] || 'unknown')
    const readShown = () => readShownCounts(page.getByRole('table', { name: table, exact: true }))
    await expect.poll(async () => new Set(Object.keys(await readShown()))).toEqual(new Set(rowsByKey.keys()))
    // A broadcast that spans midnight is in two rows of the pay statement, so only the other files have the table's counts.
    if (column === 'key') {
      expect(await readShown()).toEqual(Object.fromEntries([...rowsByKey].map(([key, [{ broadcasts }]]) => [key, Number(broadcasts)])))
    }
  }
}

/** The evidence must have the room, the host, and the period of the list's file. Its page must name each other filter. */
export const expectEvidenceOfPage = async (page: Page, { file, evidence, filters }: FilterPage): Promise<void> => {
  if (evidence === undefined || (await page.getByRole('link', { name: evidence }).count()) === 0) {
    return
  }
  const query = readQuery(await page.getByText(file, { exact: true }).getAttribute('href'))
  const { roomId, owner, account = owner, endedFrom, endedTo, from = endedFrom, to = endedTo } = query
  await page.getByRole('link', { name: evidence }).click()
  for (const name of Object.keys(filters).filter((filter) => filter in query && !['roomId', 'owner', 'account'].includes(filter))) {
    await page.getByText(`Evidence cannot follow the filter “${filters[name].label}:`).waitFor()
  }
  const request = page.waitForRequest(/\/v1\/audit\/evidence/)
  await download(getButton(page, 'Download evidence'))
  const sent = readQuery((await request).url())
  expect({ roomId: sent.roomId, account: sent.account, from: sent.from, to: sent.to }).toEqual({ roomId, account, from, to })
}
