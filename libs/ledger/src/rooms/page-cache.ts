import { mapWithoutBlocking } from '#async'
import { SerializedJson } from '#formats'
import { StreamCache, type CacheInvalidation } from '#store'
import { isRefusal, type Refusal } from '../common/refusal.js'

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

/** Caches each page of results until the underlying data changes, because dashboards request the same pages repeatedly. */
export const createPageCache = (invalidation?: CacheInvalidation) => {
  const loadsInFlight = new Map<string, Promise<unknown>>()
  const pages = new StreamCache<CachedPage>({
    invalidation,
    maxSize: maxCharacters,
    sizeOf: ({ page }, key) => key.length + page.text.length,
  })

  /**
   * Returns the cached page, or loads and caches it.
   * @param keyParts Everything that the page depends on, other than the version of its source data.
   * @param version The version of the source data before the page is read, such as a room's revision.
   * @param stream The only stream that the page is computed from. Omit it for a page that covers many streams.
   */
  const getOrLoad = async <Page extends object>(
    keyParts: readonly unknown[],
    version: CachedPage['version'],
    read: () => Promise<Page | Refusal>,
    stream?: string,
  ): Promise<SerializedJson<Page> | Refusal> => {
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
      const source = { stream, version: pages.version }
      const page = await readAsText()
      if (pages.isOutdated(source)) {
        // Events were rewritten during the load, so the page may contain erased data. Load it again, and do not cache the result because
        // `version` is outdated.
        return readAsText()
      }
      if (!isRefusal(page)) {
        pages.set(key, { version, page }, source)
      }
      return page
    }

    // Concurrent requests for the same page share one load.
    const loadKey = `${pages.version} ${version} ${key}`
    if (!loadsInFlight.has(loadKey)) {
      loadsInFlight.set(
        loadKey,
        load().finally(() => loadsInFlight.delete(loadKey)),
      )
    }
    return loadsInFlight.get(loadKey) as Promise<SerializedJson<Page> | Refusal>
  }

  return { getOrLoad }
}
export type PageCache = ReturnType<typeof createPageCache>
