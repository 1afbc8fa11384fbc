import { LRUCache } from 'lru-cache'
import { mapWithoutBlocking } from '#async'
import { SerializedJson } from '#formats'
import { isRefusal, type Refusal } from '../refusal.js'

/** The maximum total size of all cached pages, in characters. */
const maxCharacters = 8 * 1024 * 1024

interface CachedPage {
  readonly version: number | string
  readonly page: SerializedJson<unknown>
}

/** The largest page that a client can request with `limit`. Only an owner trail without a limit can be longer. */
const maxItemsPerSerialization = 500

/** Serializes a page. A very long list is serialized in time slices, so that it does not delay callbacks. */
const serializePage = async <Page extends object>(page: Page): Promise<SerializedJson<Page>> => {
  const { items = [], ...otherFields }: { readonly items?: readonly unknown[] } = page
  if (items.length <= maxItemsPerSerialization) {
    return new SerializedJson(page)
  }
  const emptyPage = JSON.stringify({ items: [], ...otherFields })
  const itemsStart = '{"items":['.length
  const chunks = await mapWithoutBlocking(items, (item, index) => Buffer.from(`${index === 0 ? '' : ','}${JSON.stringify(item)}`))
  return new SerializedJson(
    page,
    Buffer.concat([Buffer.from(emptyPage.slice(0, itemsStart)), ...chunks, Buffer.from(emptyPage.slice(itemsStart))]),
  )
}

/**
 * Caches each page of results until the underlying data changes, because dashboards request the same pages repeatedly.
 * @param cacheEpoch The cache is cleared when this function's return value changes. This is needed because the server can remove a room's
 *   events without changing the room's revision.
 */
export const createPageCache = (cacheEpoch: () => unknown = () => undefined) => {
  const loadsInFlight = new Map<string, Promise<unknown>>()
  const pages = new LRUCache<string, CachedPage>({
    maxSize: maxCharacters,
    sizeCalculation: ({ page }, key) => key.length + page.text.length,
  })
  /** Incremented each time the cache is cleared. */
  let generation = 0
  let epoch = cacheEpoch()

  /**
   * Returns the cached page, or loads and caches it.
   * @param keyParts Everything that the page depends on, other than the version of its source data.
   * @param version The version of the source data before the page is read, such as a room's revision.
   */
  const getOrLoad = async <Page extends object>(
    keyParts: readonly unknown[],
    version: CachedPage['version'],
    read: () => Promise<Page | Refusal>,
  ): Promise<SerializedJson<Page> | Refusal> => {
    if (epoch !== cacheEpoch()) {
      epoch = cacheEpoch()
      clear()
    }
    const key = JSON.stringify(keyParts)
    const cached = pages.get(key)
    if (cached?.version === version) {
      return cached.page as SerializedJson<Page>
    }

    const readAsText = async (): Promise<SerializedJson<Page> | Refusal> => {
      const page = await read()
      return isRefusal(page) ? (page as Refusal) : serializePage(page as Page)
    }
    const load = async (): Promise<SerializedJson<Page> | Refusal> => {
      const generationAtStart = generation
      const page = await readAsText()
      if (generation !== generationAtStart) {
        // The cache was cleared during the load, so the page may contain erased data. Load it again, and do not cache the result because
        // `version` is outdated.
        return readAsText()
      }
      if (!isRefusal(page)) {
        pages.set(key, { version, page })
      }
      return page
    }

    // Concurrent requests for the same page share one load.
    const loadKey = `${generation} ${version} ${key}`
    if (!loadsInFlight.has(loadKey)) {
      loadsInFlight.set(
        loadKey,
        load().finally(() => loadsInFlight.delete(loadKey)),
      )
    }
    return loadsInFlight.get(loadKey) as Promise<SerializedJson<Page> | Refusal>
  }

  /**
   * Drops all pages, including those that are being loaded. Call this after events are rewritten, because the same version may then refer
   * to different content.
   */
  const clear = (): void => {
    generation += 1
    pages.clear()
  }

  return { getOrLoad, clear }
}
export type PageCache = ReturnType<typeof createPageCache>
