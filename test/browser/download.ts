import { readFile } from 'node:fs/promises'
import { parse } from 'csv-parse/sync'
import type { Locator, Page } from 'playwright-core'

/** Clicks a link or a button, and returns the path of the file that it downloads. */
export const download = async (trigger: Locator): Promise<string> => {
  const [file] = await Promise.all([trigger.page().waitForEvent('download'), trigger.click()])
  return file.path()
}

/** Returns the rows of the file behind the page's "Download CSV" link, in either language. */
export const downloadCsv = async (page: Page): Promise<Record<string, string>[]> =>
  parse(await readFile(await download(page.getByRole('link', { name: /Download CSV|下载 CSV/ }))), { columns: true, bom: true })
