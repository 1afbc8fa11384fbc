import type { Page } from '#index'
import { decodeListCursor, encodeListCursor, type EventStore, type RecordedEvent } from '#store'
import { importedCallbackSource, type QuarantineCode } from '#live-engine'
import type { CallbackEvidence } from '#room'
import type { AuditLog } from '#audit'
import { deriveId, createApiClientEventMetadata } from '../common/envelope.js'
import type { Refusal } from '../common/refusal.js'
import type { BeforeHookResponse } from '../stored-events/stored-callback.js'
import { quarantinePrefix } from '../common/streams.js'
import type { CallbackReceipt } from '../admission/receipt.js'
import type { CallbackReceiver } from './receive-callbacks.js'

export interface QuarantinedCallback {
  readonly eventId: string
  readonly command: string
  readonly why: string
  /** The kind of `why`. It is `other` for a reason of an earlier release that has no code. */
  readonly whyCode: QuarantineCode | 'other'
  readonly recordedAt: string
  readonly callback: CallbackEvidence
}

/** @schemaName Replayed */
export interface ReplayResult {
  readonly eventId: string
  readonly result: Exclude<CallbackReceipt['kind'], 'quarantined' | 'refused'>
}

/**
 * Lists and replays quarantined callbacks, oldest first. A callback is quarantined (stored in full) when the parser does not recognize it.
 */
export const createQuarantine = (
  store: EventStore,
  receive: CallbackReceiver['receive'],
  now: () => string,
  auditLog: Pick<AuditLog, 'readEvents' | 'indexOf' | 'indexAt'>,
) => {
  const find = async (eventId: string): Promise<RecordedEvent | undefined> => {
    for await (const event of auditLog.readEvents({ eventIds: [eventId] })) {
      if (isQuarantinedCallback(event)) {
        return event
      }
    }
    return undefined
  }
  /** Two instances of an earlier release could both store a callback. A lookup by ID finds the first copy. */
  const isSecondCopy = ({ id, position }: RecordedEvent): boolean =>
    (auditLog.indexOf(id) ?? Infinity) < (auditLog.indexAt(position) ?? Infinity)

  return {
    list: async (limit: number, cursor?: string): Promise<Page<QuarantinedCallback> | Refusal> => {
      const afterPosition = cursor === undefined ? '-1' : (decodeListCursor(cursor, ['text'])?.[0] ?? '')
      if (cursor !== undefined && !/^\d+$/.test(afterPosition)) {
        return { refused: 'bad-cursor' }
      }
      const items: QuarantinedCallback[] = []
      let lastPosition: bigint | undefined
      for await (const event of auditLog.readEvents({ types: ['CallbackQuarantined'] }, { after: BigInt(afterPosition) })) {
        if (!isQuarantinedCallback(event) || isSecondCopy(event)) {
          continue
        }
        if (items.length === limit) {
          return { items, nextCursor: encodeListCursor(String(lastPosition)) }
        }
        items.push(toQuarantinedCallback(event))
        lastPosition = event.position
      }
      return { items, nextCursor: null }
    },

    /**
     * Processes a quarantined callback again with the current parser, and records the replay in the same stream.
     * @param by The ID of the credential that requested the replay.
     */
    replay: async (eventId: string, by: string): Promise<ReplayResult | Refusal> => {
      const event = await find(eventId)
      if (!event) {
        return { refused: 'not-in-quarantine', eventId }
      }
      const { callback, recordedAt } = toQuarantinedCallback(event)
      if (!callback.body) {
        return { refused: 'still-not-recognised', why: 'its body is not stored, because it may contain personal data' }
      }
      // For an imported callback, `recordedAt` is the time of the import and cannot serve as the receipt time.
      const receivedAt = callback.receivedAt ?? (callback.receivedFrom === importedCallbackSource ? undefined : recordedAt)
      const response = event.data['response'] as BeforeHookResponse | undefined
      // Omit the HTTP request so that the callback is not forwarded again. The original quarantined event already triggers forwarding.
      const receipt = await receive({ ...callback, receivedAt, request: undefined, occurrence: eventId, response })
      if (receipt.kind === 'quarantined' || receipt.kind === 'refused') {
        return { refused: 'still-not-recognised', why: receipt.why }
      }
      const result = receipt.kind
      const metadata = { ...createApiClientEventMetadata(by, now), $causationId: eventId }
      const id = deriveId('replay', eventId, metadata.recordedAt)
      await store.append(event.stream, [{ id, type: 'CallbackReplayed', data: { eventId, result }, metadata }], 'any')
      return { eventId, result }
    },
  }
}
export type Quarantine = ReturnType<typeof createQuarantine>

const isQuarantinedCallback = ({ stream, type, foreign }: RecordedEvent): boolean =>
  stream.startsWith(quarantinePrefix) && type === 'CallbackQuarantined' && foreign === undefined

/** Releases up to 0.15.0 stored only the text. The first match wins. */
const codesOfEarlierTexts: readonly (readonly [RegExp, QuarantineCode])[] = [
  [/^CallbackCommand is required/, 'missing-command'],
  [/another CallbackCommand/, 'command-mismatch'],
  [/^unknown CallbackCommand/, 'unknown-command'],
  [/^(nested deeper|a key comes twice|not a JSON object)/, 'unusable-json'],
  [/for another application/, 'other-application'],
  [/store denies access/, 'access-denied'],
  [/permanently deleted/, 'stream-deleted'],
  [/could not be appended/, 'append-failed'],
  [/ (is required|must|needs|differ|can be read)\b/, 'invalid-fields'],
]

const upcastReason = (why: string): QuarantinedCallback['whyCode'] =>
  codesOfEarlierTexts.find(([pattern]) => pattern.test(why))?.[1] ?? 'other'

const toQuarantinedCallback = ({ id, data, metadata }: RecordedEvent): QuarantinedCallback => ({
  eventId: id,
  command: String(data['command']),
  why: String(data['why']),
  whyCode: (data['whyCode'] as QuarantineCode | undefined) ?? upcastReason(String(data['why'])),
  recordedAt: String(metadata['recordedAt']),
  callback: metadata['callback'] as unknown as CallbackEvidence,
})
