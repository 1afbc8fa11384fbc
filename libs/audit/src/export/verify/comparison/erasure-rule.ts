// States what an erasure or retention may do to one event. It does not use the eraser, so that an auditor can read the whole rule here,
// and so that a change to the eraser cannot widen it unnoticed.
import { toCanonicalJson } from '#audit/proofs'
import { readBodyValues } from '#formats'
import { emptiedEventType, getRoomIdOfStream } from '#room'
import { getField, getFieldAtPath } from '../../../event-filter.js'
import type { VerifierMessage } from '../messages.js'
import { isObject } from '../parse-line.js'
import { isClearedForeignEvent, isEmptiedByRetention } from './cleared-events.js'
import { isDerivedId, isUuid, type EventIds } from './event-ids.js'
import { getFieldKind, maxFieldDepth, type EventContent, type FieldPath } from './field-kinds.js'
import { isKnownField } from './known-fields.js'
import { decodeUrlPath, listReadings, splitChangedText, type Reading, type TextPair } from './match-text.js'
import { placeholderPattern, type Placeholders } from './placeholders.js'

export interface RuleContext {
  readonly placeholders: Placeholders
  readonly eventIds: EventIds
  /** True if an event can refer to another event that is not compared. */
  readonly isFiltered: boolean
  /** True if the first release with erasure can have run since the earlier export. It replaced and removed more than later ones do. */
  readonly allowsFirstEraser: boolean
}

/** A value is undefined where the field is absent. */
export interface Difference {
  readonly field: string
  readonly before: unknown
  readonly after: unknown
  /** The placeholder in `after`, if the only fault is that it stands for another account. */
  takenPlaceholder?: string | undefined
  /** True if a later release may have added the field, together with a rule for its erasure. */
  readonly isUnknownField?: boolean
}

const bodyFieldsByKey = new Map(Object.entries({ roomId: 'RoomId', eventTime: 'EventTime' }))
const botPrefix = 'live_obs_'
/** A cursor's position is readable. The rest is encrypted, and changes when its room is renamed. */
const cursorPattern = /^([\d_]+(?:_a\d+)?-)?[\w-]{8,}$/
const personSearchPattern = /^data\.query\.(person|by|subject)$/
/** The first eraser also took these for accounts or text. */
const firstEraserFieldPattern = /^(data\.requestedBy\.id|metadata\.actor\.id|data\.vendor\.requestId|data\.why|metadata\.ignored\.\d+)$/

const getOwn = (value: object, key: string): unknown => (Object.hasOwn(value, key) ? getField(value, key) : undefined)

const isRewrittenCursor = (before: string, after: string): boolean =>
  cursorPattern.test(before) && cursorPattern.test(after) && cursorPattern.exec(before)![1] === cursorPattern.exec(after)![1]

/** Compares two versions of an event. It narrows `context.placeholders` to the accounts that the event shows. */
export class EventComparison {
  /** The changes that neither an erasure nor retention can make. */
  readonly differences: Difference[] = []
  /** The placeholders that are new in this event. */
  readonly placeholders = new Set<string>()
  /** Searches for a person in the access log, with their placeholders. One person can have a credential ID and several names. */
  readonly searchTerms: [placeholder: string, term: string][] = []
  /** True if the result can change once more accounts are known, so that the event must be compared again at the end. */
  isUncertain = false
  readonly #before: EventContent
  readonly #after: EventContent
  readonly #describe: (change: Difference) => VerifierMessage
  readonly #context: RuleContext
  readonly #isFinal: boolean
  readonly #removedTexts: Difference[] = []
  /** The change that is being checked. */
  #change!: Difference

  /** @param isFinal True once every event has been seen. An ambiguous change then gets the first explanation that fits. */
  constructor(
    before: EventContent,
    after: EventContent,
    describe: (change: Difference) => VerifierMessage,
    context: RuleContext,
    isFinal: boolean,
  ) {
    this.#before = before
    this.#after = after
    this.#describe = describe
    this.#context = context
    this.#isFinal = isFinal
    this.#compareEvent()
  }

  #compareEvent(): void {
    const [before, after] = [this.#before, this.#after]
    const isMoved = after.stream.startsWith('emptied-')
    if (isEmptiedByRetention(before, after) && (before.type !== emptiedEventType || isMoved)) {
      this.#compare(['revision'], before.revision, after.revision)
      return this.#compare(['stream'], before.stream, isMoved ? before.stream : after.stream)
    }
    if (before.type !== after.type) {
      // The other fields of two types are not comparable.
      return this.#compare(['type'], before.type, after.type)
    }
    const expected = isClearedForeignEvent(before, after) ? { ...before, data: after.data, metadata: after.metadata } : before
    this.#compare([], expected, after)

    // Free text is removed only from an event that names the account, in a field or in its callback.
    const hadCallback = ['metadata.callback.body', 'metadata.callback.request'].some(
      (path) => getFieldAtPath(before, path) && !getFieldAtPath(after, path),
    )
    if (this.placeholders.size === 0 && this.differences.length === 0 && !hadCallback && !this.#context.allowsFirstEraser) {
      this.differences.push(...this.#removedTexts)
    }
  }

  #compare(path: FieldPath, before: unknown, after: unknown): void {
    // The leaf and the erasure's record already bind the erasure marker.
    if (before === after || (path.length === 2 && path[0] === 'metadata' && path[1] === 'erasure')) {
      return
    }
    if (path.length > maxFieldDepth) {
      if (toCanonicalJson([before]) !== toCanonicalJson([after])) {
        this.differences.push({ field: path.join('.'), before, after })
      }
    } else if (Array.isArray(before) && Array.isArray(after) && before.length === after.length) {
      before.forEach((item, index) => this.#compare([...path, String(index)], item, after[index]))
    } else if (isObject(before) && isObject(after)) {
      this.#compareObjects(path, before, after)
    } else {
      this.#check({ field: path.join('.'), before, after }, () => this.#allows(path, before, after), path)
    }
  }

  #check(change: Difference, isAllowed: () => boolean, path: FieldPath): void {
    this.#change = change
    if (!isAllowed()) {
      this.differences.push({ ...change, isUnknownField: !isKnownField(this.#before.type, path) })
    }
  }

  #compareObjects(path: FieldPath, before: object, after: object): void {
    const addedKeys = Object.keys(after).filter((key) => !Object.hasOwn(before, key))
    // Users choose the keys of a room's metadata and of a logged query, so a key can mention the account.
    const hasFreeKeys = addedKeys.length > 0 && ['free-text', 'logged'].includes(getFieldKind(this.#before, path))
    const unmatchedKeys = new Set(addedKeys)
    for (const key of Object.keys(before)) {
      const candidates = hasFreeKeys && !Object.hasOwn(after, key) ? this.#listNewKeys(key, getOwn(before, key), addedKeys, after) : []
      if (candidates.length > 1 && !this.#isFinal) {
        this.isUncertain = true
        return
      }
      const newKey = candidates.find((candidate) => unmatchedKeys.has(candidate)) ?? candidates[0] ?? key
      if (newKey !== key) {
        unmatchedKeys.delete(newKey)
        this.#check({ field: path.join('.'), before: key, after: newKey }, () => this.#allowsText(key, newKey), path)
      }
      this.#compare([...path, key], getOwn(before, key), getOwn(after, newKey))
    }
    for (const key of unmatchedKeys) {
      this.#compare([...path, key], this.#findInBody(path, key), getOwn(after, key))
    }
  }

  /** Lists the added keys that a removed key can have become. If there are several, their values decide. */
  #listNewKeys(key: string, value: unknown, addedKeys: readonly string[], after: object): readonly string[] {
    const keys = addedKeys.filter((added) => this.#canBecome(key, added))
    const fits = (newValue: unknown): boolean =>
      newValue === value || (typeof value === 'string' && typeof newValue === 'string' && this.#canBecome(value, newValue))
    const fittingKeys = keys.filter((added) => fits(getOwn(after, added)))
    return fittingKeys.length > 0 ? fittingKeys : keys
  }

  /** A callback without a room event keeps the room and the time of its removed body in new fields. */
  #findInBody(parent: FieldPath, key: string): string | undefined {
    const body = getFieldAtPath(this.#before, 'metadata.callback.body')
    const isCopied = parent.join('.') === 'metadata.callback' && bodyFieldsByKey.has(key) && typeof body === 'string'
    return isCopied ? readBodyValues(body).find(({ kind, field }) => kind !== 'key' && field === bodyFieldsByKey.get(key))?.text : undefined
  }

  #allows(path: FieldPath, before: unknown, after: unknown): boolean {
    const field = path.join('.')
    if (field.startsWith('metadata.callback.') && before !== undefined) {
      return this.#allowsCallbackDetail(path.slice(2).join('.'), before, after)
    }
    if (typeof before !== 'string') {
      return false
    }
    switch (field) {
      case 'id':
        return isDerivedId(before) && isUuid(after) && !('operationId' in this.#before.data)
      case 'stream':
        return this.#allowsStream(before, String(after))
      case 'data.response.body':
        return after === ''
      default:
        return this.#allowsString(path, before, after)
    }
  }

  #allowsString(path: FieldPath, before: string, after: unknown): boolean {
    const field = path.join('.')
    const { allowsFirstEraser } = this.#context
    switch (getFieldKind(this.#before, path)) {
      case 'account':
        return typeof after === 'string' && this.#allowsAccount(before, after)
      case 'room':
      case 'text':
        return this.#allowsText(before, after)
      case 'appearance':
        return after === null || this.#allowsText(before, after)
      case 'free-text':
        // The first eraser deleted a reason, and left an empty note.
        if (after === null || (field === 'data.reason' && after === undefined) || (field === 'data.note' && after === '')) {
          this.#removedTexts.push({ field, before, after })
          return true
        }
        return this.#allowsText(before, after)
      case 'requester-name':
        return after === undefined
      case 'reference':
        return this.#allowsReference(before, after)
      case 'cursor':
        return typeof after === 'string' && isRewrittenCursor(before, after)
      case 'logged':
        return typeof after === 'string' && this.#allowsLogged(field, before, after)
      default:
        return allowsFirstEraser && firstEraserFieldPattern.test(field) && this.#allowsText(before, after)
    }
  }

  #allowsCallbackDetail(name: string, before: unknown, after: unknown): boolean {
    switch (name) {
      case 'body':
        return after === ''
      case 'request':
      case 'clientIp':
        return after === undefined
      case 'receivedFrom':
        return after === 'erased' && before !== 'import'
      case 'bodySha256':
      case 'contentSha256':
        return typeof after === 'string' && /^[\da-f]{64}$/.test(after) && getFieldAtPath(this.#after, 'metadata.callback.body') === ''
      case 'roomId':
        return this.#allowsText(before, after)
      default:
        return false
    }
  }

  #allowsStream(before: string, after: string): boolean {
    const start = before.indexOf('-') + 1
    const canBeRenamed = getRoomIdOfStream(before) !== undefined || (this.#context.allowsFirstEraser && start > 0)
    return canBeRenamed && after.startsWith(before.slice(0, start)) && this.#allowsText(before.slice(start), after.slice(start))
  }

  #allowsReference(before: string, after: unknown): boolean {
    const newId = this.#context.eventIds.findNewId(before)
    if (newId !== undefined) {
      return after === newId
    }
    // A quarantined callback can expire before the record of its replay.
    const mayBeElsewhere = before !== this.#before.id && (this.#context.isFiltered || this.#before.type === 'CallbackReplayed')
    return mayBeElsewhere && isDerivedId(before) && isUuid(after)
  }

  #allowsLogged(field: string, before: string, after: string): boolean {
    if (personSearchPattern.test(field) && placeholderPattern.test(after)) {
      this.placeholders.add(after)
      this.searchTerms.push([after, before])
      return true
    }
    const split = (value: string): readonly string[] => (field === 'data.path' ? value.split('/').map(decodeUrlPath) : [value])
    const [oldParts, newParts] = [split(before), split(after)]
    // The access log gets its new event IDs first. After a crash, the events themselves get others.
    const allowsPart = (oldPart: string, newPart: string): boolean =>
      oldPart === newPart ||
      (isDerivedId(oldPart) && isUuid(newPart)) ||
      (/cursor|after|minPosition/.test(field) && isRewrittenCursor(oldPart, newPart)) ||
      this.#allowsText(oldPart, newPart)
    return oldParts.length === newParts.length && oldParts.every((part, index) => allowsPart(part, newParts[index]!))
  }

  #allowsAccount(before: string, after: string): boolean {
    const start = before.startsWith(botPrefix) && after.startsWith(botPrefix) ? botPrefix.length : 0
    const [account, placeholder] = [before.slice(start), after.slice(start)]
    if (!placeholderPattern.test(placeholder)) {
      return false
    }
    if (!this.#context.placeholders.canStandFor(placeholder, account)) {
      this.#change.takenPlaceholder = placeholder
      return false
    }
    return this.#accept([new Map([[placeholder, account]])])
  }

  #allowsText(before: unknown, after: unknown): boolean {
    if (typeof before !== 'string' || typeof after !== 'string') {
      return false
    }
    const unexplained = splitChangedText(before, after).find((pair) => !this.#accept(this.#listReadings(pair)))
    const [otherReading = []] = unexplained ? listReadings(unexplained, () => true) : []
    this.#change.takenPlaceholder = [...otherReading].find((entry) => !this.#context.placeholders.canStandFor(...entry))?.[0]
    return unexplained === undefined
  }

  #canBecome(before: string, after: string): boolean {
    return splitChangedText(before, after).every((pair) => this.#listReadings(pair).length > 0)
  }

  #listReadings(pair: TextPair): readonly Reading[] {
    return listReadings(pair, (placeholder, account) => this.#context.placeholders.canStandFor(placeholder, account))
  }

  /** Keeps only the accounts that these readings allow. Returns false if there is no reading. */
  #accept(readings: readonly Reading[]): boolean {
    const [first] = readings
    for (const placeholder of first?.keys() ?? []) {
      this.placeholders.add(placeholder)
      const accounts = new Set(readings.flatMap((reading) => reading.get(placeholder) ?? []))
      this.#context.placeholders.narrow(placeholder, accounts, () => this.#describe(this.#change))
    }
    // In `erased:1_erased:2`, each account depends on the other.
    this.isUncertain ||= readings.length > 1 && first!.size > 1
    return first !== undefined
  }
}
