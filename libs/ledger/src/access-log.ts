import { randomUUID } from 'node:crypto'
import type { Page } from '#index'
import { createAppendOnce, decodeCursor, encodeCursor, type EventStore } from '#store'
import { readAccesses, type Access, type AccessFilter, type PresentedAccess } from './access-reader.js'
import { metadataOfAction, type Stamp } from './envelope.js'
import type { Refusal } from './refusal.js'
import { accessStream, accessType } from './streams.js'

export type AccessPage = Page<PresentedAccess>

interface AccessQuery extends AccessFilter {
  readonly limit: number
  readonly cursor?: string | undefined
}

/** Accesses that one answer looks at, at the most. */
const maxLookedAt = 20_000

/** Records reads of the audit and actions of administrators, in a stream of their own. */
export const createAccessLog = (store: EventStore, { sdkAppId, now }: Stamp) => {
  const append = createAppendOnce(store, { repeats: false })
  return {
    /**
     * Resolves when it is durable.
     * @param status of the answer, where it is known already
     * @throws StoreUnavailable
     */
    record: async (access: Access, status?: number): Promise<void> => {
      const metadata = { ...metadataOfAction(access.requestedBy.id, now), sdkAppId }
      // A random id: the same call again is another access.
      const data = status === undefined ? access : { ...access, status }
      await append(accessStream, [{ id: randomUUID(), type: accessType, data, metadata }])
    },

    /** The newest first. A filter that leaves much out gives few items, or none, and still a `nextCursor`. */
    list: async ({ limit, cursor, ...filter }: AccessQuery): Promise<AccessPage | Refusal> => {
      const [before] = cursor === undefined ? [undefined] : (decodeCursor(cursor, ['count']) ?? [-1])
      if (before === -1) return { refused: 'bad-cursor' }
      const items: PresentedAccess[] = []
      let [looked, last] = [0, 0]
      for await (const { revision, access } of readAccesses(store, filter, before)) {
        if (looked === maxLookedAt || (access && items.length === limit)) return { items, nextCursor: encodeCursor(last) }
        if (access) items.push(access)
        looked += 1
        last = revision
      }
      return { items, nextCursor: null }
    },

    /** All that match, the newest first, however many they are. */
    async *all(filter: AccessFilter): AsyncGenerator<PresentedAccess> {
      for await (const { access } of readAccesses(store, filter)) if (access) yield access
    },
  }
}
export type AccessLog = ReturnType<typeof createAccessLog>
