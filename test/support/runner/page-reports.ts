import type { Page } from 'playwright-core'

/** The browser pages of the current test, with their errors. A closed page has the text that it showed last. */
const reports = new Map<Page, { errors: string[]; lastText?: string }>()
const maxTextLength = 4_000

const readText = (page: Page): Promise<string> =>
  page.innerText('body', { timeout: 10_000 }).catch(() => '(The text of the page could not be read.)')

/** Collects what explains a failed test. Without it, a crashed page shows only as a timeout. */
export const watchPage = (page: Page): void => {
  const errors: string[] = []
  reports.set(page, { errors })
  page.on('pageerror', (error) => errors.push(error.stack ?? error.message))
  page.on('console', (message) => {
    if (message.type() === 'error') {
      errors.push(message.text())
    }
  })
  // `await using` closes the page before any hook learns that the test has failed.
  page[Symbol.asyncDispose] = async () => {
    reports.set(page, { errors, lastText: await readText(page) })
    await page.close()
  }
}

export const describePages = async (): Promise<string[]> => {
  const descriptions: string[] = []
  for (const [page, { errors, lastText }] of reports) {
    const text = lastText ?? (await readText(page))
    descriptions.push(`Page: ${page.url().split('#')[0]}\nErrors: ${errors.join('\n') || 'none'}\nText:\n${text.slice(0, maxTextLength)}`)
  }
  return descriptions
}

export const forgetClosedPages = (): void => {
  for (const page of reports.keys()) {
    if (page.isClosed()) {
      reports.delete(page)
    }
  }
}
