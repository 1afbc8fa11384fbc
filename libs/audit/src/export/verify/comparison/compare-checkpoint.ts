// Finds out what an older checkpoint still vouches for. An erased event keeps its leaf, so only a later record binds its content. Anyone
// who can write to the store can append such a record, so only its position counts, and never its date or its type.
import { emptiedEventType, getRoomIdOfStream, isFact, withPlausibleTime } from '#room'
import type { ExportRow } from '../../format.js'
import { parseRoomEvent } from '../parse-line.js'

/** The four counts add up to the events of the export. */
export interface CheckpointComparison {
  readonly unchanged: number
  readonly rewritten: number
  readonly emptied: number
  readonly added: number
  /** The rooms in which the rewritten events are now. A rewrite can move an event. */
  readonly rewrittenRooms: ReadonlySet<string>
  readonly newestEmptiedAt: string | undefined
  /** The earliest time that an added fact reports. */
  readonly earliestAddedAt: string | undefined
  /** The number of added facts that are dated before `coveredUntil`. */
  readonly backdated: number
  readonly backdatedRooms: ReadonlySet<string>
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

const toTimestamp = (unixMs: number): string | undefined => (Number.isFinite(unixMs) ? new Date(unixMs).toISOString() : undefined)

/** The result is meaningful only for a verified export, whose covered events come first. It keeps two numbers for each of them. */
export class CheckpointComparer {
  readonly #size: number
  /** For each covered event, the offset of the event whose leaf binds its content: its own, or that of its erasure record. */
  readonly #proofOffsets: number[] = []
  /** For each covered event, its recording time if it is emptied, and otherwise NaN. */
  readonly #emptiedTimes: number[] = []
  readonly #erasedRoomsByOffset = new Map<number, string>()
  readonly #backdatedRooms = new Set<string>()
  #coveredUntilMs = -Infinity
  #earliestAddedMs = Infinity
  #added = 0
  #backdated = 0

  /** @param size The number of leaves that the older checkpoint covers. */
  constructor(size: number) {
    this.#size = size
  }

  /** Call this for each event, in order. */
  add(line: number, row: ExportRow): void {
    const index = row.index ?? line - firstEventLine
    if (index < this.#size) {
      this.#addCovered(row)
    } else {
      this.#addUncovered(row)
    }
  }

  /** Notes that the record on `recordLine` lists the content of an earlier, erased event. */
  addProof(erasedLine: number, recordLine: number): void {
    if (!this.#isAdded(recordLine)) {
      this.#proofOffsets[erasedLine - firstEventLine] = recordLine - firstEventLine
    }
  }

  finish(): ComparedLines {
    const counts = { unchanged: 0, rewritten: 0, emptied: 0 }
    const unchangedFlags = new Uint8Array(this.#proofOffsets.length)
    let newestEmptiedMs = -Infinity
    // A covered record may itself have been rewritten to list a forgery. Records follow their events, so go backward.
    for (let offset = unchangedFlags.length - 1; offset >= 0; offset -= 1) {
      const [proofOffset, emptiedMs] = [this.#proofOffsets[offset]!, this.#emptiedTimes[offset]!]
      if (proofOffset === offset || (proofOffset !== noProof && unchangedFlags[proofOffset] === 1)) {
        unchangedFlags[offset] = 1
        counts.unchanged += 1
      } else if (Number.isNaN(emptiedMs)) {
        counts.rewritten += 1
      } else {
        counts.emptied += 1
        newestEmptiedMs = Math.max(newestEmptiedMs, emptiedMs)
      }
    }
    const rewrittenRooms = [...this.#erasedRoomsByOffset].filter(([offset]) => unchangedFlags[offset] === 0).map(([, roomId]) => roomId)
    return {
      summary: {
        ...counts,
        added: this.#added,
        rewrittenRooms: new Set(rewrittenRooms),
        newestEmptiedAt: toTimestamp(newestEmptiedMs),
        earliestAddedAt: toTimestamp(this.#earliestAddedMs),
        backdated: this.#backdated,
        backdatedRooms: this.#backdatedRooms,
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

  #addUncovered({ content }: ExportRow): void {
    this.#added += 1
    const event = parseRoomEvent(content)
    if (!event || !isFact(event)) {
      return
    }
    // The owner trail uses this time, which can be the fact's `recordedAt`.
    const { occurredAt } = withPlausibleTime(event.metadata)
    if (Date.parse(occurredAt) < this.#earliestAddedMs) {
      this.#earliestAddedMs = Date.parse(occurredAt)
    }
    if (this.#isBackdated(occurredAt)) {
      this.#backdated += 1
      this.#backdatedRooms.add(getRoomIdOfStream(content.stream)!)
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
