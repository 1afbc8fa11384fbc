// Finds out what an older checkpoint still vouches for. An erased event keeps its leaf, so only a later record binds its content. Anyone
// who can write to the store can append such a record, so only its position counts, and never its date or its type.
import { emptiedEventType, getRoomIdOfStream, isFact, isOnAirEventType, withPlausibleTime } from '#room'
import type { ExportRow } from '../../format.js'
import { parseReportedEvent, parseRoomEvent } from '../parse-line.js'
import { listAccounts } from './field-kinds.js'
import { RoutineCheckDetector } from './routine-checks.js'

export interface BackdatedFact {
  readonly roomId: string
  readonly occurredAt: string
  readonly type: string
  readonly accounts: readonly string[]
}

/** `unchanged`, `rewritten`, `emptied`, and `added` add up to the events of the export. */
export interface CheckpointComparison {
  readonly unchanged: number
  readonly rewritten: number
  readonly emptied: number
  readonly added: number
  /** The rooms in which the rewritten events are now. A rewrite can move an event. */
  readonly rewrittenRooms: ReadonlySet<string>
  /** The rewritten events that were not compared with an earlier export, and their rooms. */
  readonly uncompared: number
  readonly uncomparedRooms: ReadonlySet<string>
  readonly newestEmptiedAt: string | undefined
  /** The earliest time that an added fact reports. */
  readonly earliestAddedAt: string | undefined
  /** The number of added facts, seat events, and presence events that are dated before `coveredUntil`, apart from routine checks. */
  readonly backdated: number
  readonly backdatedRooms: ReadonlySet<string>
  /** Empty unless the comparer was told to list them. */
  readonly backdatedFacts: readonly BackdatedFact[]
  /** The newest `recordedAt` among the covered leaves. A checkpoint has no time of its own. */
  readonly coveredUntil: string | undefined
}

export interface ComparedLines {
  readonly summary: CheckpointComparison
  isAdded(line: number): boolean
  isUnchanged(line: number): boolean
  isBackdated(occurredAt: string): boolean
}

/** The header is line 1. */
const firstEventLine = 2
const noProof = -1
/** The event differs from an earlier export, so no record can make it count as unchanged. */
const differsFromExport = -2

const toTimestamp = (unixMs: number): string | undefined => (Number.isFinite(unixMs) ? new Date(unixMs).toISOString() : undefined)

/** The result is meaningful only for a verified export, whose covered events come first. It keeps two numbers for each of them. */
export class CheckpointComparer {
  readonly size: number
  readonly #backdatedFacts: BackdatedFact[] | undefined
  /** For each covered event, the offset of the event whose leaf binds its content: its own, or that of its erasure record. */
  readonly #proofOffsets: number[] = []
  /** For each covered event, its recording time if it is emptied, and otherwise NaN. */
  readonly #emptiedTimes: number[] = []
  readonly #erasedRoomsByOffset = new Map<number, string>()
  readonly #backdatedRooms = new Set<string>()
  readonly #routineChecks = new RoutineCheckDetector()
  #coveredUntilMs = -Infinity
  #earliestAddedMs = Infinity
  #added = 0
  #backdated = 0

  /** @param size The number of leaves that the older checkpoint covers. */
  constructor(size: number, { listsBackdated = false } = {}) {
    this.size = size
    this.#backdatedFacts = listsBackdated ? [] : undefined
  }

  /** Call this for each event, in order. */
  add(line: number, row: ExportRow): void {
    const index = row.index ?? line - firstEventLine
    const event = isFact(row.content) ? parseRoomEvent(row.content) : undefined
    const isRoutineCheck = event !== undefined && isFact(event) && this.#routineChecks.add(event)
    if (index < this.size) {
      this.#addCovered(row)
    } else {
      this.#addUncovered(row, isRoutineCheck)
    }
  }

  /** Notes that the record on `recordLine` lists the content of an earlier, erased event. */
  addProof(erasedLine: number, recordLine: number): void {
    if (!this.#isAdded(recordLine) && this.#proofOffsets[erasedLine - firstEventLine] === noProof) {
      this.#proofOffsets[erasedLine - firstEventLine] = recordLine - firstEventLine
    }
  }

  /** Notes how a covered event compares with an earlier export, which shows more than any record. */
  addComparison(line: number, isIdentical: boolean): void {
    const offset = line - firstEventLine
    this.#proofOffsets[offset] = isIdentical ? offset : differsFromExport
  }

  finish(): ComparedLines {
    const counts = { unchanged: 0, rewritten: 0, uncompared: 0, emptied: 0 }
    const unchangedFlags = new Uint8Array(this.#proofOffsets.length)
    let newestEmptiedMs = -Infinity
    // A covered record may itself have been rewritten to list a forgery. Records follow their events, so go backward.
    for (let offset = unchangedFlags.length - 1; offset >= 0; offset -= 1) {
      const [proofOffset, emptiedMs] = [this.#proofOffsets[offset]!, this.#emptiedTimes[offset]!]
      if (proofOffset === offset || (proofOffset >= 0 && unchangedFlags[proofOffset] === 1)) {
        unchangedFlags[offset] = 1
        counts.unchanged += 1
      } else if (Number.isNaN(emptiedMs)) {
        counts.rewritten += 1
        counts.uncompared += Number(proofOffset !== differsFromExport)
      } else {
        counts.emptied += 1
        newestEmptiedMs = Math.max(newestEmptiedMs, emptiedMs)
      }
    }
    const rewritten = [...this.#erasedRoomsByOffset].filter(([offset]) => unchangedFlags[offset] === 0)
    const uncompared = rewritten.filter(([offset]) => this.#proofOffsets[offset] !== differsFromExport)
    return {
      summary: {
        ...counts,
        added: this.#added,
        rewrittenRooms: new Set(rewritten.map(([, roomId]) => roomId)),
        uncomparedRooms: new Set(uncompared.map(([, roomId]) => roomId)),
        newestEmptiedAt: toTimestamp(newestEmptiedMs),
        earliestAddedAt: toTimestamp(this.#earliestAddedMs),
        backdated: this.#backdated,
        backdatedRooms: this.#backdatedRooms,
        backdatedFacts: this.#backdatedFacts ?? [],
        coveredUntil: toTimestamp(this.#coveredUntilMs),
      },
      isAdded: (line) => this.#isAdded(line),
      isUnchanged: (line) => unchangedFlags[line - firstEventLine] === 1,
      isBackdated: (occurredAt) => this.#isBackdated(occurredAt),
    }
  }

  #addCovered({ erasure, content: { stream, type, metadata } }: ExportRow): void {
    const offset = this.#proofOffsets.length
    // This time is part of the leaf, so no rewrite can change it. An event from another program may have none.
    const { recordedAt } = metadata
    const recordedMs = (typeof recordedAt === 'string' && Date.parse(recordedAt)) || -Infinity
    this.#coveredUntilMs = Math.max(this.#coveredUntilMs, recordedMs)
    this.#proofOffsets.push(erasure === undefined ? offset : noProof)
    this.#emptiedTimes.push(type === emptiedEventType ? recordedMs : Number.NaN)
    const roomId = erasure !== undefined && type !== emptiedEventType ? getRoomIdOfStream(stream) : undefined
    if (roomId !== undefined) {
      this.#erasedRoomsByOffset.set(offset, roomId)
    }
  }

  #addUncovered({ content }: ExportRow, isRoutineCheck: boolean): void {
    this.#added += 1
    const event = parseReportedEvent(content)
    if (!event) {
      return
    }
    // The owner trail uses this time, which can be the fact's `recordedAt`.
    const { occurredAt } = isOnAirEventType(content.type) ? event.metadata : withPlausibleTime(event.metadata)
    if (Date.parse(occurredAt) < this.#earliestAddedMs) {
      this.#earliestAddedMs = Date.parse(occurredAt)
    }
    if (this.#isBackdated(occurredAt) && !isRoutineCheck) {
      this.#backdated += 1
      const roomId = getRoomIdOfStream(content.stream)!
      this.#backdatedRooms.add(roomId)
      this.#backdatedFacts?.push({ roomId, occurredAt, type: content.type, accounts: listAccounts(content) })
    }
  }

  #isAdded(line: number): boolean {
    return line - firstEventLine >= this.#proofOffsets.length
  }

  /** The owner trail sorts times as strings, so a later time with a UTC offset can still land in the past. */
  #isBackdated(occurredAt: string): boolean {
    return Date.parse(occurredAt) < this.#coveredUntilMs || occurredAt < (toTimestamp(this.#coveredUntilMs) ?? '')
  }
}
