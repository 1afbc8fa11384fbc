// The vendor can report a room again after an erasure: with its current text, or in a destroy callback that is still on its way.
import { mapWithoutBlocking } from '#async'
import { addMilliseconds, isFact, iterateRoomTimeline, summarizeFact, toInMemoryFact, toRoomEvent, type Life } from '#room'
import type { EventReplacement, JsonObject, RecordedEvent } from '#store'
import { listEventFields } from '../stored-events/event-fields.js'
import { isAccountOrItsBot } from '../stored-events/named-accounts.js'
import { containsAccount } from '../stored-events/replace-word.js'
import type { EventPage } from '../stored-events/stream-pages.js'
import { withoutAttributeChanges, type ErasureBlocker } from './active-rooms.js'
import type { Eraser } from './eraser.js'
import { foldRoomWithoutBlocking } from './fold-without-blocking.js'

/** How long an erasure waits for a destroy callback after the broadcast has ended. */
const destroyCallbackWaitMs = 5 * 60_000

const listTexts = ({ type, data }: Pick<RecordedEvent, 'type' | 'data'>): readonly string[] =>
  listEventFields({ type, data, metadata: {} })
    .filter(({ kind, value }) => ['appearance', 'free-text', 'text'].includes(kind) && value !== '')
    .map(({ value }) => value)

const listTextsOfLife = ({ info, metadata }: Life): readonly string[] =>
  listTexts({ type: 'RoomObserved', data: { info: info as JsonObject, entries: metadata } })

export const listRemovedTexts = ({ before, after }: EventReplacement): readonly string[] => {
  const keptTexts = listTexts(after)
  return before.foreign === undefined ? listTexts(before).filter((text) => !keptTexts.includes(text)) : []
}

interface LifeEnd {
  readonly life: number
  lastOwner?: string | undefined
  /** The time of the fact that ended the life, or of the next life's first fact. */
  endedAt?: string
  isReported?: boolean
}

/** Lists the lives that have ended since a time without a destroy callback. Once that of a later life has arrived, none is expected. */
const listUnreportedEnds = async (events: EventPage, since: string): Promise<readonly LifeEnd[]> => {
  if (events.every(({ metadata }) => String(metadata['recordedAt']) < since)) {
    return []
  }
  const facts = (await mapWithoutBlocking(events, toRoomEvent)).filter(isFact)
  const summarized = await mapWithoutBlocking(facts, (fact) => ({ fact, summary: summarizeFact(toInMemoryFact(fact)) }))
  const ends: LifeEnd[] = []
  for (const { life, at, summary, afterDestroy } of await mapWithoutBlocking(iterateRoomTimeline(summarized), (entry) => entry)) {
    const previous = ends.at(-1)
    const end: LifeEnd = previous?.life === life ? previous : { life }
    if (end !== previous) {
      ends.push(end)
      if (previous) {
        previous.endedAt ??= at
      }
    }
    if (summary.type === 'RoomDestroyed' || summary.exists === false) {
      end.endedAt ??= at
      end.isReported ||= summary.source === 'callback'
    } else if (!afterDestroy) {
      end.lastOwner = summary.to ?? end.lastOwner
    }
  }
  return ends.slice(ends.findLastIndex(({ isReported }) => isReported) + 1).filter(({ endedAt = '' }) => endedAt >= since)
}

interface LaterReportOptions {
  readonly eraser: Eraser
  /** The texts that the erasure would remove from the room, or change. */
  readonly removedTexts: ReadonlySet<string>
  readonly now: string
}

/**
 * Finds out whether the vendor's next report about a room could bring the account back.
 * @returns also whether the room is active and shows a removed text, even one without the account
 */
export const findLaterReports = async (roomId: string, events: EventPage, { eraser, removedTexts, now }: LaterReportOptions) => {
  const { account } = eraser
  const mainEvents = withoutAttributeChanges(events)
  const { life } = await foldRoomWithoutBlocking(mainEvents)
  const unreportedEnds = await listUnreportedEnds(mainEvents, addMilliseconds(now, -destroyCallbackWaitMs))
  const isActive = life?.status === 'active'
  const mayReportText = isActive || unreportedEnds.some((end) => end.life === life?.life)
  // The fold of all events is much longer.
  const currentTexts = mayReportText && removedTexts.size > 0 ? listTextsOfLife((await foldRoomWithoutBlocking(events)).life!) : []
  const shownTexts = currentTexts.filter((text) => removedTexts.has(text))
  const showsAccount = shownTexts.some((text) => containsAccount(text, account))
  const isRenamed = eraser.renameRoom(roomId) !== roomId
  const awaitsCallback = unreportedEnds.some(({ lastOwner }) => isRenamed || showsAccount || isAccountOrItsBot(lastOwner, account))

  const blockers: ErasureBlocker[] = []
  if (isActive && showsAccount) {
    blockers.push({ cause: 'text-of-active-room', roomId })
  } else if (awaitsCallback) {
    blockers.push({ cause: 'destroy-callback-missing', roomId })
  }
  return { blockers, showsRemovedText: isActive && shownTexts.length > 0 }
}
