import { setImmediate as yieldToEventLoop } from 'node:timers/promises'
import { forEachWithoutBlocking } from '#async'
import { isAuditedStream } from '#audit'
import { getRoomIdOfStream, isOperationOpen, parseRoomStreamName, roomStreamPrefix } from '#room'
import type { EventStore } from '#store'
import { merkleTreeStreams } from '../streams.js'
import { createEraser, getDefaultMentionPolicy, type Eraser, type Mention, type MentionPolicy } from './eraser.js'
import { isDeliveryProgressStream, scanForAccount, sortStreamsForErasure } from './find-account.js'
import { foldRoomWithoutBlocking } from './fold-without-blocking.js'
import { readWholeStream } from './own-events.js'

const maxListedMentions = 100
/** The alias used while planning an erasure. It cannot collide with a real alias, because real aliases start at `erased:1`. */
const placeholderAlias = 'erased:0'

/** The number of rooms and events that an erasure changes. */
export interface ErasureCounts {
  readonly rooms: number
  readonly events: number
}

/** The numbers of mentions of the account ID in text fields. A mention may be a coincidence. */
export interface MentionCounts {
  readonly total: number
  /** The number of mentions that the erasure leaves in place. */
  readonly kept: number
}

/** A reason why an erasure would be rejected with status 409. */
export interface ErasureBlocker {
  readonly cause: 'owns-active-room' | 'renames-active-room' | 'open-operation' | 'admin-account'
  /** The affected room. It is null for `admin-account`. */
  readonly roomId: string | null
}

export interface ErasureSubject {
  readonly account: string
  /**
   * Whether to replace or keep mentions of the account ID in text fields. Defaults to `replace` if the ID is at least 8 bytes long, and to
   * `keep` otherwise.
   */
  readonly mentions?: MentionPolicy | undefined
}

/** Describes what an erasure would do. */
export interface ErasurePlan extends ErasureCounts {
  readonly mentions: MentionCounts
  /** The first 100 mentions of the account ID in text fields. */
  readonly mentionItems: readonly Mention[]
  /**
   * The rooms that prevent the erasure, such as an active room that the account owns. The next callback or reconciliation check for such a
   * room would store the account ID again, and reveal who is behind the alias.
   */
  readonly blockers: readonly ErasureBlocker[]
  /** The current IDs of the events that would change. */
  readonly eventIds: ReadonlySet<string>
}

const findBlockers = async (store: EventStore, stream: string, account: string, eraser: Eraser): Promise<readonly ErasureBlocker[]> => {
  const roomId = parseRoomStreamName(stream)
  const { life, operations } = await foldRoomWithoutBlocking(await Array.fromAsync(store.readStream(stream)))
  const isActive = life?.status === 'active'
  const isRenamed = eraser.renameRoom(roomId) !== roomId
  const blockers: ErasureBlocker[] = []
  if (isActive && life.owner === account) {
    blockers.push({ cause: 'owns-active-room', roomId })
  } else if (isActive && isRenamed) {
    blockers.push({ cause: 'renames-active-room', roomId })
  }
  // An open operation in a renamed room could never be resolved, because the vendor does not know the new ID.
  const hasAffectedOperation = operations
    .filter(isOperationOpen)
    .some(({ parameters, requestedBy }) => isRenamed || [parameters.owner, parameters.newOwner, requestedBy.onBehalfOf].includes(account))
  if (hasAffectedOperation) {
    blockers.push({ cause: 'open-operation', roomId })
  }
  return blockers
}

/**
 * Applies the rules of an erasure without writing anything.
 * @param scannedStreams the result of `scanForAccount`, if the caller already has it
 * @throws StoreUnavailableError
 */
export const planErasure = async (
  store: EventStore,
  { account, mentions = getDefaultMentionPolicy(account) }: ErasureSubject,
  scannedStreams?: ReadonlySet<string>,
): Promise<ErasurePlan> => {
  const streams = scannedStreams ?? (await scanForAccount(store, { account, erasureId: '' })).streams
  const mentionItems: Mention[] = []
  let mentionCount = 0
  const onMention = (mention: Mention): void => {
    mentionCount += 1
    if (mentionItems.length < maxListedMentions) {
      mentionItems.push(mention)
    }
  }
  const eraser = createEraser({ erasureId: '', account, alias: placeholderAlias, mentions, onMention })

  const blockers: ErasureBlocker[] = []
  const eventIds = new Set<string>()
  const roomIds = new Set<string>()
  let events = 0
  for (const stream of sortStreamsForErasure(streams)) {
    if (isDeliveryProgressStream(stream)) {
      continue
    }
    const replacements = await eraser.eraseIn(await readWholeStream(store, stream))
    // Count only the events that the Merkle tree covers. The other streams contain the service's internal bookkeeping.
    if (isAuditedStream(merkleTreeStreams, stream)) {
      events += replacements.length
      await forEachWithoutBlocking(replacements, ({ before }) => eventIds.add(before.id))
    }
    const roomId = getRoomIdOfStream(stream)
    if (roomId !== undefined && replacements.length > 0) {
      roomIds.add(roomId)
    }
    if (stream.startsWith(roomStreamPrefix) && replacements.length > 0) {
      blockers.push(...(await findBlockers(store, stream, account, eraser)))
    }
    await yieldToEventLoop()
  }
  const kept = mentions === 'keep' ? mentionCount : 0
  return { rooms: roomIds.size, events, mentions: { total: mentionCount, kept }, mentionItems, blockers, eventIds }
}

/**
 * Tells the administrator how to handle the mentions of the account ID that an erasure left in text fields. The message never quotes those
 * fields, because they contain the account ID.
 */
export const describeKeptMentions = (mentions: MentionCounts | undefined): readonly string[] => {
  if (!mentions || mentions.kept === 0) {
    return []
  }
  const subject = mentions.kept === 1 ? '1 mention of the account is' : `${mentions.kept} mentions of the account are`
  return [
    `${subject} kept in room IDs or text, where a match may be a coincidence. Review the matches in a dry run. To replace them, erase the account with "mentions": "replace" (--mentions replace on the command line).`,
  ]
}
