// An erasure keeps nothing of its account, so the ledger cannot recognize that account in an old callback that it never recorded. The
// operator therefore supplies the erased accounts with the import. Every function can throw StoreUnavailableError.
import { isAccountValue, readBodyValues, type BodyValue } from '#formats'
import { toUnixMs, type ParsedCallback } from '#live-engine'
import { toRoomStreamName } from '#room'
import { readFirstOwnEvent, type EventLog, type EventStore } from '#store'
import type { Candidate } from '../admission/candidate.js'
import type { HiddenEventLookup } from '../admission/hidden-events.js'
import type { EnvelopeContext } from '../common/envelope.js'
import { erasuresStream } from '../common/streams.js'
import { listPendingErasures } from '../rewrite/erasure-journal.js'
import { isRoomIdValue, isTextValue, readRoomAndTime } from '../stored-events/callback-body.js'
import { createWordFinder } from '../stored-events/find-word.js'
import { getDefaultMentionPolicy, type MentionPolicy } from '../rewrite/journal-entries.js'
import { toBotAccount } from '../stored-events/named-accounts.js'
import { readOptionalStream } from '../stored-events/stream-pages.js'
import { toCandidate } from './callback-write.js'
import type { CallbackWriter } from './callback-writer.js'
import { getCallbackStream, toCallbackWrite, type IncomingCallback } from './parse-callback.js'

export interface ImportScreenDeps extends EnvelopeContext {
  readonly store: EventStore
  readonly hiddenEvents?: HiddenEventLookup | undefined
  readonly writer: Pick<CallbackWriter, 'findExcluded'>
  readonly parse: (incoming: IncomingCallback) => ParsedCallback
}

const readValues = ({ body }: IncomingCallback): readonly BodyValue[] =>
  readBodyValues(typeof body === 'string' ? body : Buffer.from(body).toString())

/** Returns the lines that would bring one of the accounts back, by the rules of an erasure with the default policy for mentions. */
export const findLinesOfAccounts = async (
  { store, parse }: ImportScreenDeps,
  lines: readonly IncomingCallback[],
  accounts: readonly string[],
): Promise<ReadonlySet<IncomingCallback>> => {
  const names = new Set(accounts.flatMap((account) => [account, toBotAccount(account)]))
  const createMatcher = (policy: MentionPolicy) => {
    const finders = accounts.filter((account) => getDefaultMentionPolicy(account) === policy).map((account) => createWordFinder(account))
    return (text: string): boolean => finders.some((find) => find(text).length > 0)
  }
  const [hasLongAccount, hasShortAccount] = [createMatcher('replace'), createMatcher('keep')]

  const matches = new Set<IncomingCallback>()
  const linesByDoubtfulRoom = new Map<string, IncomingCallback[]>()
  for (const line of accounts.length > 0 ? lines : []) {
    const values = readValues(line)
    const texts = values.filter((value) => isRoomIdValue(value) || isTextValue(value)).map(({ text }) => text)
    const { roomId } = readRoomAndTime(values)
    if (values.some((value) => isAccountValue(value) && names.has(value.text)) || hasLongAccount(texts.join('\n'))) {
      matches.add(line)
    } else if (roomId !== undefined && hasShortAccount(roomId)) {
      const roomLines = linesByDoubtfulRoom.get(roomId) ?? []
      roomLines.push(line)
      linesByDoubtfulRoom.set(roomId, roomLines)
    }
  }
  // A short account can be in a room ID by chance. That room is someone else's if they created it, or if the erasure did not rename it.
  for (const [roomId, roomLines] of linesByDoubtfulRoom) {
    const isCreatedByOther = roomLines.map(parse).some((parsed) => parsed.kind === 'fact' && parsed.fact.fact.type === 'RoomCreated')
    if (!isCreatedByOther && !(await readFirstOwnEvent(store, toRoomStreamName(roomId)))) {
      roomLines.forEach((line) => matches.add(line))
    }
  }
  return matches
}

/** Returns the lines that the ledger does not know, and that are dated before the latest erasure or have no date. */
export const findNewLinesBeforeErasure = async (
  deps: ImportScreenDeps,
  lines: readonly IncomingCallback[],
): Promise<ReadonlySet<IncomingCallback>> => {
  const erasedAt = await readLatestErasureTime(deps.store)
  const newLines = new Set<IncomingCallback>()
  if (erasedAt === undefined) {
    return newLines
  }
  const oldLines = lines.flatMap((line) => {
    const callback = deps.parse(line)
    const write = toCallbackWrite(callback)
    const candidate = write && toCandidate(deps, write)
    return candidate && getLineTime(line, candidate) < erasedAt ? [{ line, callback, write, candidate }] : []
  })
  for (const [stream, group] of Map.groupBy(oldLines, ({ callback }) => getCallbackStream(callback))) {
    const excluded = await deps.writer.findExcluded(group.map(({ write }) => write))
    const admitted = group.filter(({ write }) => !excluded.has(write))
    const eventIds = admitted.flatMap(({ candidate }) => [candidate.id, ...candidate.otherIds])
    const recordedIds = await findRecordedIds(deps, stream, eventIds)
    for (const { line, candidate } of admitted) {
      const { id, otherIds } = candidate
      const isDuplicate = recordedIds.has(id) || (otherIds.length > 0 && otherIds.every((otherId) => recordedIds.has(otherId)))
      if (!isDuplicate) {
        newLines.add(line)
      }
    }
  }
  return newLines
}

/** Returns Unix milliseconds, or undefined if no account has been erased. */
const readLatestErasureTime = async (log: EventLog): Promise<number | undefined> => {
  // An erasure is recorded before it leaves the journal, so reading in this order cannot miss one.
  if ((await listPendingErasures(log)).length > 0) {
    return Infinity
  }
  for await (const { type, data, metadata } of log.readStream(erasuresStream, { direction: 'backwards' })) {
    if (type === 'ErasureRequested') {
      return Date.parse(String(data['requestedAt'] ?? metadata['recordedAt']))
    }
  }
  return undefined
}

/** Returns the earliest time that a line states, or -Infinity if it states none. */
const getLineTime = (line: IncomingCallback, { metadata }: Candidate): number => {
  const vendorTime = metadata['timeSource'] === 'received' ? readRoomAndTime(readValues(line)).eventTime : metadata['occurredAt']
  const times = [vendorTime, line.receivedAt].flatMap((time) => toUnixMs(time) ?? [])
  return times.length === 0 ? -Infinity : Math.min(...times)
}

const findRecordedIds = async (
  { store, hiddenEvents }: ImportScreenDeps,
  stream: string,
  eventIds: readonly string[],
): Promise<ReadonlySet<string>> => {
  const { hasEvent } = store
  if (hasEvent || eventIds.length === 0) {
    return new Set(eventIds.filter((id) => hasEvent!(stream, id)))
  }
  if (hiddenEvents) {
    return hiddenEvents.findRecorded(eventIds)
  }
  const wantedIds = new Set(eventIds)
  const recordedIds = new Set<string>()
  for await (const { id } of readOptionalStream(store, stream)) {
    if (wantedIds.has(id)) {
      recordedIds.add(id)
    }
  }
  return recordedIds
}
