import { isDeepStrictEqual } from 'node:util'
import { isAccountValue, type BodyValue } from '#formats'
import { mapWithoutBlocking } from '#async'
import { isAuditedStream } from '#audit'
import { toVendorFieldName } from '#live-engine'
import { getRoomIdOfStream, isFact, roomInfoRules, roomStreamPrefix, type RoomInfo } from '#room'
import type { EventReplacement, JsonObject, RecordedEvent } from '#store'
import { getDefaultMentionPolicy, type MentionPolicy } from '../rewrite/journal-entries.js'
import { accessLogStream, keptCallbackStreamPrefix, merkleTreeStreams } from '../common/streams.js'
import { createErasureMetadata } from '../rewrite/erasure-recorder.js'
import { isRoomIdValue, isTextValue, readRoomAndTime } from '../stored-events/callback-body.js'
import { listEventFields, mapEventFields, type FieldKind, type FieldMapper } from '../stored-events/event-fields.js'
import { assignNewIds } from './rules/event-ids.js'
import { clearForeignEvent, listStringsInForeignEvent } from './rules/foreign-event.js'
import { isAccountOrItsBot, toBotAccount } from '../stored-events/named-accounts.js'
import { removeRequesterName } from '../stored-events/requester-name.js'
import { analyzeOwnership } from './rules/ownership.js'
import { createWordReplacer } from '../stored-events/replace-word.js'
import { renameRoomsInCursor, renameStream } from './rules/room-references.js'
import { readCallbackValues, removeBodies } from '../stored-events/stored-callback.js'
import { toOutline } from '../stored-events/stream-pages.js'

/** The parameters in the access log that can have a signed-in person's name. */
const personSearchFields = ['query.person', 'query.by', 'query.subject']

/** An occurrence of the account ID in a text field. It may be a coincidence rather than a reference to the account. */
export interface Mention {
  /** The room that the text belongs to, or null if there is none. */
  readonly roomId: string | null
  /** The field that contains the mention, such as `roomId`, `roomName`, `metadata.{key}`, or `body.{field}` for a stored callback. */
  readonly field: string
  /** The match and the text around it. */
  readonly excerpt: string
}

export interface EraserOptions {
  readonly erasureId: string
  readonly account: string
  /** The name that replaces the account, such as `erased:7`. */
  readonly alias: string
  /**
   * Whether to replace or keep mentions of the account ID in text fields. Only an erasure that an earlier release has begun lacks a choice.
   */
  readonly mentions?: MentionPolicy | undefined
  /**
   * Called for each mention of the account ID in a text field, whether it is replaced or kept. Not called if the erasure removes the
   * field's entire text.
   */
  readonly onMention?: (mention: Mention) => void
  /**
   * The event IDs that other streams refer to. A host can have millions of kept callbacks, so only the new IDs of these are remembered.
   * Default: all are remembered.
   */
  readonly referencedIds?: ReadonlySet<string>
  /** The person's recorded names, which are also replaced where the access log has them as search terms. */
  readonly requesterNames?: ReadonlySet<string>
  /** Skips the hashing that a replacement needs before it can be stored. */
  readonly isDryRun?: boolean
}

/** What the eraser must know about a whole stream before it can erase one page of it. */
interface StreamContext {
  readonly soleOwnerEventIds: ReadonlySet<string>
  /** The IDs of the credentials that made the requests in the stream. */
  readonly credentialIds: ReadonlySet<unknown>
  /** The IDs of a room's events, for each `occurredAt` that several events share. */
  readonly simultaneousIds: ReadonlyMap<unknown, readonly string[]>
}

const appearanceFieldsInBody = new Set(
  (Object.keys(roomInfoRules) as (keyof RoomInfo)[]).filter((name) => roomInfoRules[name].kind === 'appearance').map(toVendorFieldName),
)

const hasSameContent = (a: RecordedEvent, b: RecordedEvent): boolean =>
  a.stream === b.stream && isDeepStrictEqual(a.data, b.data) && isDeepStrictEqual(a.metadata, b.metadata)

const getCredentialId = ({ data, foreign }: RecordedEvent): unknown =>
  foreign === undefined ? (data['requestedBy'] as JsonObject | undefined)?.['id'] : undefined

/**
 * Applies the rules of an erasure to events (docs/reference/erasure.md). The eraser remembers which rooms it renamed and which event
 * IDs it replaced, so that it can update references to them in later streams. Pass the streams in the order that `sortStreamsForErasure`
 * returns.
 * @param newIds Receives a mapping from each replaced event ID to its new ID.
 */
export const createEraser = (options: EraserOptions, newIds = new Map<string, string>()) => {
  const { erasureId, account, alias, mentions = getDefaultMentionPolicy(account), onMention, referencedIds, isDryRun } = options
  const isAccount = (value: string): boolean => isAccountOrItsBot(value, account)
  const aliases = new Map([
    [account, alias],
    [toBotAccount(account), toBotAccount(alias)],
  ])
  const replaceAccount = createWordReplacer(account, alias)
  const replaceInRoomId = (roomId: string): string => replaceAccount(roomId).text
  const isAlias = /^erased:\d+$/.test(account)
  const replacesMentions = mentions === 'replace' && !isAlias
  /**
   * The rooms that the account has owned. They are listed by their new IDs, such as `live_erased:7` for `live_ann`, because an interrupted
   * erasure may already have renamed some of them.
   */
  const namesakeRooms = new Set<string>()
  /** The rooms in which other people have had broadcasts of their own, by their new IDs. */
  const sharedRooms = new Set<string>()
  const reportedRoomIds = new Set<string>()

  const isNamesake = (roomId: string): boolean => namesakeRooms.has(replaceInRoomId(roomId))
  const renameRoom = (roomId: string): string => (replacesMentions || isNamesake(roomId) ? replaceInRoomId(roomId) : roomId)

  const handleMentions = (text: string, field: string, roomId: string | null): string => {
    const result = replaceAccount(text)
    for (const excerpt of isAlias ? [] : result.excerpts) {
      onMention?.({ roomId, field, excerpt })
    }
    return replacesMentions ? result.text : text
  }

  /**
   * Returns the room's new ID. If the room ID contains the account ID, that mention is reported only once, even though many events repeat
   * it.
   */
  const handleRoomId = (roomId: string): string => {
    if (!reportedRoomIds.has(roomId) && !isNamesake(roomId)) {
      reportedRoomIds.add(roomId)
      handleMentions(roomId, 'roomId', roomId)
    }
    return renameRoom(roomId)
  }

  /**
   * Returns true if a stored callback contains something that must be erased.
   * @param fieldValues The values of the event's own fields, such as the room name. The callback body repeats these values, so they are
   *   skipped to avoid counting a mention twice.
   */
  const inspectBody = (values: readonly BodyValue[], fieldValues: ReadonlySet<string>, roomId: string | null): boolean => {
    const changedValues = values.filter((value) => {
      if (isRoomIdValue(value)) {
        return handleRoomId(value.text) !== value.text
      }
      const isUnseenText = isTextValue(value) && !fieldValues.has(value.text)
      return isUnseenText && handleMentions(value.text, value.field ? `body.${value.field}` : 'body', roomId) !== value.text
    })
    return changedValues.length > 0
  }

  /**
   * Redacts an event that another program wrote. The ledger never uses such an event, so all of its content is removed if it mentions the
   * account.
   */
  const redactForeign = (event: RecordedEvent): RecordedEvent => {
    const roomId = getRoomIdOfStream(event.stream) ?? null
    const matches = listStringsInForeignEvent(event).filter((text) => isAccount(text) || handleMentions(text, 'data', roomId) !== text)
    const stream = renameStream(event.stream, handleRoomId)
    return matches.length === 0 && stream === event.stream ? event : { ...clearForeignEvent(event), stream }
  }

  /**
   * Returns the event without the person's data, or the same object if there is nothing to remove. Event IDs are not replaced here.
   * @param credentialIds The IDs of the credentials that made the requests in the event's stream.
   */
  const redact = (event: RecordedEvent, isInSoleOwnerLife: boolean, credentialIds: ReadonlySet<unknown>): RecordedEvent => {
    if (event.foreign !== undefined) {
      return redactForeign(event)
    }
    const fields = listEventFields(event)
    const bodyValues = readCallbackValues(event)
    const namesAccount =
      fields.some(({ kind, value }) => kind === 'account' && isAccount(value)) ||
      bodyValues.some((value) => isAccountValue(value) && isAccount(value.text))
    const roomId = getRoomIdOfStream(event.stream) ?? readRoomAndTime(bodyValues).roomId ?? null
    const isRemoved = (kind: FieldKind): boolean =>
      (kind === 'appearance' && isInSoleOwnerLife) || (namesAccount && (kind === 'appearance' || kind === 'free-text'))

    const redactField: FieldMapper = (value, kind, field) => {
      const isPersonSearch = event.stream === accessLogStream && personSearchFields.includes(field)
      if (isPersonSearch && options.requesterNames?.has(value) && !credentialIds.has(value)) {
        return alias
      }
      switch (kind) {
        case 'account':
          return aliases.get(value) ?? value
        case 'room':
          return handleRoomId(value)
        case 'stream':
          return renameStream(value, handleRoomId)
        case 'credential-filter':
          return credentialIds.has(value) ? value : handleMentions(value, field, roomId)
        case 'requester-name':
        case 'other':
          return value
        default:
          return isRemoved(kind) ? null : handleMentions(value, field, roomId)
      }
    }
    const redacted = {
      ...event,
      ...mapEventFields(removeRequesterName(event, account), redactField),
      stream: renameStream(event.stream, handleRoomId),
    }

    const isBodyRemovedAnyway =
      namesAccount ||
      bodyValues.some((value) => isRoomIdValue(value) && isNamesake(value.text) && renameRoom(value.text) !== value.text) ||
      (isInSoleOwnerLife && bodyValues.some(({ field }) => appearanceFieldsInBody.has(field)))
    const fieldValues = new Set(isFact(event) ? fields.map(({ value }) => value) : [])
    const mustRemoveBody = isBodyRemovedAnyway || inspectBody(bodyValues, fieldValues, roomId)
    if (!mustRemoveBody && hasSameContent(event, redacted)) {
      return event
    }
    return removeBodies(redacted, { removesAddresses: namesAccount, replaceInRoomId })
  }

  const updateReference: FieldMapper = (value, kind) =>
    kind === 'other' ? (newIds.get(value) ?? renameRoomsInCursor(value, renameRoom)) : value

  /** Updates the event's ID and its references to other events, and marks it as erased. Returns undefined if nothing has changed. */
  const finish = (before: RecordedEvent, redacted: RecordedEvent): EventReplacement | undefined => {
    const references = redacted.foreign === undefined && mapEventFields(redacted, updateReference)
    const after = { ...redacted, ...references, id: newIds.get(before.id) ?? before.id }
    if (hasSameContent(before, after)) {
      return undefined
    }
    // Streams outside the Merkle tree have no salt and no proofs, so the event can simply be replaced.
    if (isDryRun || !isAuditedStream(merkleTreeStreams, before.stream)) {
      return { before, after }
    }
    const { salt: _salt, ...metadata } = after.metadata
    return { before, after: { ...after, metadata: { ...metadata, erasure: createErasureMetadata(erasureId, before) } } }
  }

  /** Reads a whole stream once. `roomOutline` has the events of a room's stream without their bodies, and is empty for other streams. */
  const analyze = async (events: AsyncIterable<RecordedEvent> | Iterable<RecordedEvent>) => {
    const roomOutline: RecordedEvent[] = []
    const credentialIds = new Set<unknown>()
    const firstIdByTime = new Map<unknown, string>()
    const simultaneousIds = new Map<unknown, string[]>()
    for await (const event of events) {
      credentialIds.add(getCredentialId(event))
      if (event.stream.startsWith(roomStreamPrefix)) {
        roomOutline.push(toOutline(event))
      }
      const { occurredAt } = event.metadata
      if (firstIdByTime.has(occurredAt)) {
        const ids = simultaneousIds.get(occurredAt) ?? [firstIdByTime.get(occurredAt)!]
        ids.push(event.id)
        simultaneousIds.set(occurredAt, ids)
      } else if (occurredAt !== undefined && getRoomIdOfStream(event.stream) !== undefined) {
        firstIdByTime.set(occurredAt, event.id)
      }
    }
    const { hasOwnedRoom, hasOthersBroadcasts, soleOwnerEventIds } = await analyzeOwnership(
      roomOutline,
      (owner) => isAccount(owner) || isAccountOrItsBot(owner, alias),
    )
    if (hasOwnedRoom) {
      const newRoomId = replaceInRoomId(getRoomIdOfStream(roomOutline[0]!.stream)!)
      namesakeRooms.add(newRoomId)
      if (hasOthersBroadcasts) {
        sharedRooms.add(newRoomId)
      }
    }
    const context: StreamContext = { soleOwnerEventIds, credentialIds, simultaneousIds }
    return { context, roomOutline }
  }

  /** Assigns new IDs to the changed events of one page. They keep their order among the simultaneous events of other pages. */
  const assignIds = async (
    events: readonly RecordedEvent[],
    changed: ReadonlySet<RecordedEvent>,
    context: StreamContext,
  ): Promise<void> => {
    const pageIds = new Set(events.map(({ id }) => id))
    const listOtherIds = (occurredAt: unknown): readonly string[] =>
      (context.simultaneousIds.get(occurredAt) ?? []).filter((id) => !pageIds.has(id)).map((id) => newIds.get(id) ?? id)
    for (const [oldId, newId] of await assignNewIds(events, changed, listOtherIds)) {
      // Never change a replacement ID once it has been assigned, because other streams may already refer to it.
      newIds.set(oldId, newIds.get(oldId) ?? newId)
    }
  }

  /**
   * Computes the replacements for one page of a stream, in short time slices. Pass the pages in stream order.
   * @param streamContext The result of `analyze`. Omit it if the page is the whole stream.
   */
  const eraseIn = async (events: readonly RecordedEvent[], streamContext?: StreamContext): Promise<readonly EventReplacement[]> => {
    const context = streamContext ?? (await analyze(events)).context
    const redactedEvents = await mapWithoutBlocking(events, (event) =>
      redact(event, context.soleOwnerEventIds.has(event.id), context.credentialIds),
    )
    const changedEvents = new Set(events.filter((event, index) => redactedEvents[index] !== event))
    const changedIds = new Set(changedEvents.values().map(({ id }) => id))
    // A replay event's ID is derived from the quarantined callback's ID. Replace both IDs, because either could be used to guess the
    // account.
    for (const event of events.filter(({ type, foreign }) => type === 'CallbackReplayed' && foreign === undefined)) {
      const callbackId = String(event.data['eventId'])
      if (changedIds.has(callbackId) || newIds.has(callbackId)) {
        changedEvents.add(event)
      }
    }
    await assignIds(events, changedEvents, context)
    const replacements = await mapWithoutBlocking(events, (event, index) => finish(event, redactedEvents[index]!))
    for (const { id, stream } of changedEvents) {
      if (referencedIds && !referencedIds.has(id) && stream.startsWith(keptCallbackStreamPrefix)) {
        newIds.delete(id)
      }
    }
    return replacements.filter((replacement) => replacement !== undefined)
  }

  return {
    account,
    alias,
    /** Returns the ID that a room has after the erasure. The room's stream must have been passed to `analyze`. */
    renameRoom,
    /** Returns the ID that a room would have if it were renamed. */
    replaceInRoomId,
    /**
     * Returns true if `analyze` has found that the account has owned the room, and the room is named after the account or has had no
     * broadcast of other people. A room without a known owner can be anybody's.
     */
    isOwnRoom: (roomId: string): boolean => isNamesake(roomId) && (replaceInRoomId(roomId) !== roomId || !sharedRooms.has(roomId)),
    analyze,
    eraseIn,
  }
}
export type Eraser = ReturnType<typeof createEraser>
