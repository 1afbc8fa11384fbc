import { LRUCache } from 'lru-cache'
import { JsonText } from '#formats'
import { isRefusal, type Refusal } from '../refusal.js'

/** Of all pages that are held together. */
const maxCharacters = 8 * 1024 * 1024

interface Held {
  readonly version: number | string
  readonly page: JsonText<unknown>
}

/** Gives a page again while its source has not changed: dashboards ask for the same pages again and again. */
export const createPageMemory = () => {
  const underWay = new Map<string, Promise<unknown>>()
  const pages = new LRUCache<string, Held>({ maxSize: maxCharacters, sizeCalculation: ({ page }, key) => key.length + page.text.length })
  /**
   * @param asked all that the page depends on but its source
   * @param version of the source, such as the revision of a room, from before the page is read
   */
  return async <Page extends object>(
    asked: readonly unknown[],
    version: Held['version'],
    read: () => Promise<Page | Refusal>,
  ): Promise<JsonText<Page> | Refusal> => {
    const key = JSON.stringify(asked)
    const held = pages.get(key)
    if (held?.version === version) return held.page as JsonText<Page>
    // Requests for the same page meanwhile share this reading.
    const readingKey = `${version} ${key}`
    const known = underWay.get(readingKey)
    if (known) return known as Promise<JsonText<Page> | Refusal>
    const reading = read().then((page) => (isRefusal(page) ? (page as Refusal) : new JsonText(page as Page)))
    underWay.set(readingKey, reading)
    const page = await reading.finally(() => underWay.delete(readingKey))
    if (!isRefusal(page)) pages.set(key, { version, page })
    return page
  }
}
export type PageMemory = ReturnType<typeof createPageMemory>
