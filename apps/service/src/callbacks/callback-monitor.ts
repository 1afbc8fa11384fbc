import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import type { FastifyRequest } from 'fastify'
import type { Directory } from '#index'
import { callbackUrlOf, canonicalCommand, neededCommands } from '#live-engine'
import { counter, gauge, histogram, onceAMinute, type Problem, type Settings } from '#platform'
import { createClock } from '#store'
import type { Log } from '../startup/adapters.js'

/**
 * recorded, duplicate, ignored, kept, quarantined, test (sent by `room-ledger doctor`), refused (not authenticated, too large, or not
 * JSON), or failed (too many at once, or the store was unavailable and the callback may not be recorded).
 */
const callbacksReceived = counter('live_callbacks_total', 'Callbacks by what became of them', ['result'])
const callbackLag = histogram(
  'room_ledger_callback_lag_seconds',
  "From the vendor's time of a fact until its callback was recorded; imported and replayed ones are left out",
  [],
  [0.1, 0.3, 1, 3, 10, 30, 60, 300, 1800, 7200],
)

interface ReceivedCallback {
  readonly at: string
  readonly command: string | undefined
  /** Address of the client, determined with `TRUSTED_PROXIES`. */
  readonly sender: string
}

interface RefusedCallback extends ReceivedCallback {
  readonly status: number
  readonly reason: string
}

/** Changes that only looks at the vendor found: the callbacks that should have reported them are missing. */
interface UnreportedChanges {
  readonly lastHour: number
  readonly lastFoundAt: string | null
  /** One was found within the hour, or no callback has come since the last one. */
  readonly callbacksMissing: boolean
}

const hourMs = 3_600_000
const maxRefusals = 100
const maxMissing = 100
const maxCommand = 100

export type CallbackMonitor = ReturnType<typeof createCallbackMonitor>

/** The result of a callback, and the vendor's time of its fact. */
interface Received {
  readonly kind: string
  readonly occurredAt?: string | undefined
}

interface MonitorParts {
  readonly settings: Pick<Settings, 'live' | 'publicUrl'>
  readonly directory: Pick<Directory, 'unreported' | 'listUnreported'>
  readonly arrivals: Pick<Arrivals, 'add' | 'report'>
  readonly log: Log
}

/** Records what this instance has received since its start, and reads what is missing, so that an operator sees whether callbacks arrive. */
export const createCallbackMonitor = ({ settings: { live, publicUrl }, directory, arrivals, log }: MonitorParts) => {
  const since = new Date().toISOString()
  const missing = new Set(neededCommands(live))
  const refusals: RefusedCallback[] = []
  const clock = createClock()
  let last: ReceivedCallback | null = null
  const warn = onceAMinute((reason, from, count) =>
    log('warn', `callback refused: ${reason} From ${from}; ${count} since this was last logged`),
  )
  const lastReceived = (): ReceivedCallback | null => last
  const anHourAgo = () => new Date(Date.now() - hourMs).toISOString()
  const inLastHour = () => directory.unreported(anHourAgo())
  const unreportedChanges = (): UnreportedChanges => {
    const { changes: lastHour, foundAt: lastFoundAt, callbackAt } = inLastHour()
    const heardAt = [callbackAt ?? '', lastReceived()?.at ?? ''].toSorted().at(-1)!
    return { lastHour, lastFoundAt, callbacksMissing: lastHour > 0 || (lastFoundAt !== null && heardAt < lastFoundAt) }
  }
  gauge(
    'room_ledger_unreported_changes',
    'Changes that looks at the vendor found within the last hour and no callback has reported, by whatever instance',
    () => inLastHour().changes,
  )
  gauge(
    'room_ledger_unreported_owner_changes',
    'Those among them that gave a room another owner, and that no command explains',
    () => inLastHour().unexplainedOwners,
  )
  return {
    unreportedChanges,
    /** Counts a callback that was handled. */
    received: ({ kind: result, occurredAt }: Received, command: string | undefined, sender: string): void => {
      callbacksReceived.inc({ result })
      if (result === 'test') return
      const at = clock.timestamp()
      last = { at, command, sender }
      // The clocks may differ by a little.
      const delayMs = occurredAt === undefined ? null : Math.max(0, Date.now() - Date.parse(occurredAt))
      if (delayMs !== null) callbackLag.observe(delayMs / 1000)
      arrivals.add({ at, command: command?.slice(0, maxCommand) ?? null, sender, result, delayMs })
      if (command !== undefined) missing.delete(canonicalCommand(command))
    },
    /** Counts a callback that was refused. @param problem its text is one of a fixed set, and holds no secret */
    refused: ({ status, message: reason }: Problem, { ip: sender, query }: FastifyRequest): void => {
      callbacksReceived.inc({ result: status < 500 ? 'refused' : 'failed' })
      const [, command] = Object.entries(query as object).find(([name]) => name.toLowerCase() === 'callbackcommand') ?? []
      refusals.push({
        at: new Date().toISOString(),
        status,
        reason,
        command: String(command ?? '').slice(0, maxCommand) || undefined,
        sender,
      })
      if (refusals.length > maxRefusals) refusals.shift()
      warn(reason, sender)
    },
    lastReceived,
    /** The changes of the last hour that no callback has reported, the newest first. */
    missing: () => directory.listUnreported(anHourAgo(), maxMissing),
    /** @param requestedAt address at which the client reaches the service */
    report: async (requestedAt: string) => ({
      address: callbackUrlOf(publicUrl ?? requestedAt, live.callbackPathSecret && '{LIVE_CALLBACK_PATH_SECRET}'),
      since,
      lastReceived: lastReceived(),
      unreportedChanges: unreportedChanges(),
      results: Object.fromEntries((await callbacksReceived.get()).values.map(({ labels, value }) => [String(labels.result), value])),
      neverReceived: [...missing],
      refusals: refusals.toReversed(),
      ...arrivals.report(),
    }),
  }
}

/** A callback whose sender was checked. It names no room and no account: the file outlives what is erased. */
interface Arrival {
  readonly at: string
  readonly command: string | null
  /** Address of the client, determined with `TRUSTED_PROXIES`. */
  readonly sender: string
  readonly result: string
  /** From the vendor's time of the fact to the receipt; null where the callback brought no new fact, or no time. */
  readonly delayMs: number | null
}

/** The callbacks of one minute. */
interface Minute {
  /** Its begin. */
  readonly at: string
  results: { [result: string]: number }
  maxDelayMs: number | null
}

interface Kept {
  readonly minutes: Minute[]
  readonly recent: Arrival[]
}

const maxRecent = 50
/** A crash loses the counts since. Milliseconds. */
const saveEveryMs = 5_000

const read = (file: string): Kept => {
  try {
    return JSON.parse(readFileSync(file, 'utf8')) as Kept
  } catch {
    return { minutes: [], recent: [] }
  }
}

export type Arrivals = ReturnType<typeof openArrivals>

/** Counts the callbacks of the last hour by minute, and keeps the last of them, in a file: a restart loses neither. */
export const openArrivals = (file: string) => {
  const { minutes: kept, recent } = read(file)
  let minutes = kept
  let isSaved = true
  let timer: ReturnType<typeof setInterval> | undefined
  const ofLastHour = () => {
    const since = new Date(Date.now() - hourMs).toISOString()
    return minutes.filter(({ at }) => at > since)
  }
  const save = (): void => {
    if (isSaved) return
    isSaved = true
    mkdirSync(dirname(file), { recursive: true, mode: 0o700 })
    writeFileSync(`${file}.draft`, JSON.stringify({ minutes, recent } satisfies Kept), { mode: 0o600 })
    renameSync(`${file}.draft`, file)
  }
  /** These figures are worth no failure: they are written again with the next callback. */
  const trySave = (): void => {
    try {
      save()
    } catch {
      isSaved = false
    }
  }
  return {
    add: (arrival: Arrival): void => {
      const at = `${arrival.at.slice(0, 16)}:00.000Z`
      let minute = minutes.at(-1)
      if (minute?.at !== at) {
        minute = { at, results: {}, maxDelayMs: null }
        minutes = [...ofLastHour(), minute]
      }
      const { result, delayMs } = arrival
      minute.results[result] = (minute.results[result] ?? 0) + 1
      if (delayMs !== null) minute.maxDelayMs = Math.max(delayMs, minute.maxDelayMs ?? 0)
      recent.unshift(arrival)
      recent.splice(maxRecent)
      isSaved = false
    },
    report: () => ({ minutes: ofLastHour(), recent }),
    start: (): void => void (timer = setInterval(trySave, saveEveryMs).unref()),
    stop: (): void => {
      clearInterval(timer)
      trySave()
    },
  }
}
