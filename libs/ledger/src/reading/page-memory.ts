import { LRUCache } from 'lru-cache'
import { isRefusal, type Refusal } from '../refusal.js'

/** Of all pages that are held together, as JSON. In memory they take up to three times as much. */
const maxCharacters = 8 * 1024 * 1024

interface Held {
  readonly version: number | string
  readonly page: object
}

/** Gives a page again while its source has not changed: dashboards ask for the same pages again and again. */
export const createPageMemory = () => {
  const underWay = new Map<string, Promise<unknown>>()
  const pages = new LRUCache<string, Held>({ maxSize: maxCharacters, sizeCalculation: ({ page }) => JSON.stringify(page).length })
  /**
   * @param asked all that the page depends on but its source
   * @param version of the source, such as the revision of a room, from before the page is read
   */
  return async <Page extends Held['page']>(
    asked: readonly unknown[],
    version: Held['version'],
    read: () => Promise<Page | Refusal>,
  ): Promise<Page | Refusal> => {
    const key = JSON.stringify(asked)
    const held = pages.get(key)
    if (held?.version === version) return held.page as Page
    // Requests for the same page meanwhile share this reading.
    const known = underWay.get(`${version} ${key}`)
    if (known) return known as Promise<Page | Refusal>
    const reading = read()
    underWay.set(`${version} ${key}`, reading)
    const page = await reading.finally(() => underWay.delete(`${version} ${key}`))
    // Frozen: its text can be held too.
    if (!isRefusal(page)) pages.set(key, { version, page: Object.freeze(page) })
    return page
  }
}
export type PageMemory = ReturnType<typeof createPageMemory>
