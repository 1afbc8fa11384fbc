import { LRUCache } from 'lru-cache'
import type { EventToAppend } from '#store'
import type { OverlayFile } from './overlay-file.js'

/** The new content of a rewritten event, as a rewrite stores it. */
export type StoredReplacement = Readonly<EventToAppend> & { readonly position: string; readonly idBefore: string }

/** Replacements stay JSON strings, so that a read parses only one of them and always returns new objects. */
type Page = readonly (readonly [position: number, json: string])[]

/** A larger page compresses better, and takes longer to read. */
const replacementsPerPage = 64
const maxCachedCharacters = 2_000_000

/** Stores replacements in pages, and finds them by their event's position. */
export class ReplacementPages {
  readonly #file: OverlayFile
  readonly #cache = new LRUCache<number, Page>({
    maxSize: maxCachedCharacters,
    sizeCalculation: (page) => page.reduce((size, [, json]) => size + json.length, 0),
    memoMethod: (pageId) => this.#file.get(pageId) as Page,
  })

  constructor(file: OverlayFile) {
    this.#file = file
  }

  /** Returns the IDs of the new pages, which have no effect until they are activated. */
  add(replacements: readonly StoredReplacement[]): readonly number[] {
    const entries = replacements.map((replacement) => [Number(replacement.position), JSON.stringify(replacement)] as const)
    const pages = Map.groupBy(entries, (_, index) => Math.floor(index / replacementsPerPage))
    return Array.from(pages.values(), (page) => {
      const pageId = this.#file.add(page)
      this.#cache.set(pageId, page)
      return pageId
    })
  }

  activate(pageId: number): void {
    for (const [position] of this.#cache.memo(pageId)) {
      this.#file.link('replacementsByPosition', position, pageId)
    }
  }

  /** Returns the ID of the page with an event's latest replacement, or undefined if the event was not rewritten. */
  find(position: bigint): number | undefined {
    return this.#file.find('replacementsByPosition', Number(position)).at(-1)
  }

  read(pageId: number, position: bigint): StoredReplacement {
    const key = Number(position)
    const [, json] = this.#cache.memo(pageId).findLast((entry) => entry[0] === key)!
    return JSON.parse(json) as StoredReplacement
  }

  readAll(pageId: number): readonly StoredReplacement[] {
    return this.#cache.memo(pageId).map(([, json]) => JSON.parse(json) as StoredReplacement)
  }
}
