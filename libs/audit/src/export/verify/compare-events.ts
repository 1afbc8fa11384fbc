import { toCanonicalJson } from '#audit/proofs'
import { emptiedEventType, getRoomIdOfStream } from '#room'
import { createFindingCollector } from './findings.js'
import type { VerifierMessage } from './messages.js'
import type { ScannedRow } from './scan-export.js'
import { ErasureList, type ListedErasure } from './comparison/erasure-list.js'
import { EventComparison, type Difference, type RuleContext } from './comparison/erasure-rule.js'
import { EventIds } from './comparison/event-ids.js'
import { listAccounts, type EventContent } from './comparison/field-kinds.js'
import { placeholderPattern, Placeholders } from './comparison/placeholders.js'

/** A callback body can have a megabyte, so a message shows this many characters around the first difference. */
const maxValueLength = 300

const describeValues = ({ before, after }: Difference): Record<'before' | 'after', string | VerifierMessage> => {
  const [oldText = '', newText = ''] = [before, after].map((value) => (value === undefined ? '' : toCanonicalJson(value)))
  let sharedLength = 0
  while (sharedLength < oldText.length && oldText[sharedLength] === newText[sharedLength]) {
    sharedLength += 1
  }
  const shorten = (text: string): string | VerifierMessage => {
    const start = text.length > maxValueLength ? Math.max(0, sharedLength - maxValueLength / 2) : 0
    const end = start + maxValueLength
    return text === '' ? { code: 'absent' } : `${start > 0 ? '…' : ''}${text.slice(start, end)}${end < text.length ? '…' : ''}`
  }
  return { before: shorten(oldText), after: shorten(newText) }
}

const describeEvent = (line: number, stream: string): VerifierMessage => {
  const roomId = getRoomIdOfStream(stream)
  return roomId === undefined ? { code: 'line-in-stream', values: { line, stream } } : { code: 'line-in-room', values: { line, roomId } }
}

const describeChange = (line: number, stream: string, difference: Difference): VerifierMessage => ({
  code: 'field-changed',
  values: { where: describeEvent(line, stream), field: difference.field, ...describeValues(difference) },
})

/** Applies the rule to each event that two exports share, and checks what only several events can show. */
export class EventComparer {
  /** The changes that neither an erasure nor retention can make. Complete after `finish`. */
  readonly findings = createFindingCollector()
  readonly #context: RuleContext
  readonly #erasures = new ErasureList()
  readonly #uncertainEvents: [line: number, before: EventContent, after: EventContent][] = []
  /** The placeholders of the erasures that had finished before the earlier export. */
  readonly #earlierPlaceholders = new Set<string>()

  constructor(options: Pick<RuleContext, 'isFiltered' | 'allowsFirstEraser'>) {
    this.#context = { ...options, placeholders: new Placeholders(), eventIds: new EventIds() }
  }

  /** Call this for each event of the earlier export, in order. `current` is the same event in the new export, if that has it. */
  add(earlier: ScannedRow, current: ScannedRow | undefined): void {
    const before = earlier.row.content
    if (earlier.row.erasure !== undefined) {
      for (const account of listAccounts(before).filter((each) => placeholderPattern.test(each))) {
        this.#earlierPlaceholders.add(account)
      }
    }
    if (!current) {
      return
    }
    const after = current.row.content
    if (after.type !== emptiedEventType) {
      this.#context.eventIds.add(current.line, before, after.id)
    }
    if (earlier.content !== current.content) {
      this.#compare(current.line, before, after, { isFinal: false })
    }
  }

  finish(): readonly ListedErasure[] {
    const { eventIds, placeholders } = this.#context
    for (const event of this.#uncertainEvents) {
      this.#compare(...event, { isFinal: true })
    }
    for (const { line, stream, oldId, newId } of eventIds.listMisplaced()) {
      const change = describeChange(line, stream, { field: 'id', before: oldId, after: newId })
      this.findings.add('forged', { code: 'id-misplaced', values: { change } }, { line, eventId: newId })
    }
    for (const placeholder of this.#earlierPlaceholders) {
      const meaning = placeholders.find(placeholder)
      if (meaning) {
        this.findings.add('forged', { code: 'placeholder-reused', values: { change: meaning.source, placeholder } })
      }
    }
    return this.#erasures.list(placeholders)
  }

  /**
   * A change can have several explanations until later events have shown which account a placeholder stands for. The first pass sets such
   * an event aside, and `finish` compares it again in the final pass, which always decides.
   */
  #compare(line: number, before: EventContent, after: EventContent, { isFinal }: { readonly isFinal: boolean }): void {
    const describe = (difference: Difference): VerifierMessage => describeChange(line, before.stream, difference)
    const comparison = new EventComparison(before, after, describe, this.#context, isFinal)
    if (comparison.isUncertain && !isFinal) {
      this.#uncertainEvents.push([line, before, after])
      return
    }
    this.#erasures.add(before, after, comparison)
    for (const difference of comparison.differences) {
      const [change, placeholder] = [describe(difference), difference.takenPlaceholder]
      // Either use of the placeholder can be the forged one, so the message shows both.
      const sentence: VerifierMessage = placeholder
        ? { code: 'placeholder-shared', values: { change, placeholder, other: this.#context.placeholders.find(placeholder)!.source } }
        : { code: difference.isUnknownField ? 'unknown-field-changed' : 'not-an-erasure', values: { change } }
      this.findings.add('forged', sentence, { line, eventId: after.id })
    }
  }
}
