import { mkdir } from 'node:fs/promises'
import { dirname } from 'node:path'
import { PeriodicTask } from '#async'
import { decodePosition, StateFile } from '#ledger'
import { getRoomIdOfStream } from '#room'

/** A log entry for an authenticated callback. */
export interface Arrival {
  readonly at: string
  readonly command: string | null
  /** The sender's IP address, taking `TRUSTED_PROXIES` into account. */
  readonly sender: string
  readonly result: string
  /** The time from when the event occurred until its callback arrived. Null if the callback had no timestamp or produced no new event. */
  readonly delayMs: number | null
  /**
   * The ID of the room that the callback was about. It is absent if the callback produced no new event, or if the callback arrived before
   * the last restart or data erasure.
   */
  readonly roomId?: string
}

/**
 * The callbacks that arrived in one minute.
 * @schemaName Minute
 */
interface MinuteCounts {
  /** The start of the minute. */
  readonly at: string
  results: { [result: string]: number }
  maxDelayMs: number | null
}

interface ArrivalReport {
  readonly minutes: MinuteCounts[]
  readonly recent: Arrival[]
}

const hourMs = 3_600_000
const maxRecent = 50
/** How often the log is saved to disk. Entries added since the last save are lost in a crash. */
const saveIntervalMs = 5_000

/** Tracks the 50 most recent callbacks, and callback counts per minute for the last hour. The data is saved to disk to survive restarts. */
export class ReceivedCallbackLog {
  private minutes: MinuteCounts[]
  private readonly recent: Arrival[]
  /** The position of each recorded event. A position contains a room ID, which can be personal data, so it is never saved to disk. */
  private positions = new WeakMap<Arrival, string>()
  /** It has no logger, because losing these statistics is harmless. */
  private readonly file: StateFile
  private readonly saveTask = new PeriodicTask({ intervalMs: saveIntervalMs, run: () => this.save(), onError: () => undefined })

  constructor(path: string) {
    this.file = new StateFile(path)
    const { minutes, recent } = this.file.tryRead<ArrivalReport>(JSON.parse) ?? { minutes: [], recent: [] }
    this.minutes = minutes
    this.recent = recent
  }

  add(arrival: Arrival, position?: string): void {
    if (position !== undefined) {
      this.positions.set(arrival, position)
    }
    const { at, result, delayMs } = arrival
    const minuteStart = `${at.slice(0, 16)}:00.000Z`
    let minute = this.minutes.at(-1)
    if (minute?.at !== minuteStart) {
      minute = { at: minuteStart, results: {}, maxDelayMs: null }
      this.minutes = [...this.lastHour(), minute]
    }
    minute.results[result] = (minute.results[result] ?? 0) + 1
    if (delayMs !== null) {
      minute.maxDelayMs = Math.max(delayMs, minute.maxDelayMs ?? 0)
    }
    this.recent.unshift(arrival)
    this.recent.splice(maxRecent)
  }

  report(): ArrivalReport {
    return { minutes: this.lastHour(), recent: this.recent.map((arrival) => this.withRoomId(arrival)) }
  }

  forgetRooms(): void {
    this.positions = new WeakMap()
  }

  start(): void {
    this.saveTask.start()
  }

  async stop(): Promise<void> {
    await Promise.all([this.saveTask.stop(), this.save()])
  }

  private withRoomId(arrival: Arrival): Arrival {
    const position = this.positions.get(arrival)
    const stream = position === undefined ? undefined : decodePosition(position)?.stream
    const roomId = getRoomIdOfStream(stream ?? '')
    return roomId === undefined ? arrival : { ...arrival, roomId }
  }

  private lastHour(): MinuteCounts[] {
    const oneHourAgo = new Date(Date.now() - hourMs).toISOString()
    return this.minutes.filter(({ at }) => at > oneHourAgo)
  }

  private async save(): Promise<void> {
    if (this.recent.length > 0) {
      // With `--inbox-only`, nothing else creates the directory.
      await mkdir(dirname(this.file.path), { recursive: true, mode: 0o700 }).catch(() => undefined)
      await this.file.save(() => JSON.stringify({ minutes: this.minutes, recent: this.recent }))
    }
  }
}
