import type { FastifyRequest } from 'fastify'
import type { Directory } from '#index'
import { callbackUrlOf, neededCommands } from '#live-engine'
import { counter, gauge, onceAMinute, type Problem, type Settings } from '#platform'
import type { Log } from '../adapters.js'
import type { Arrivals } from './arrivals.js'

/**
 * recorded, duplicate, ignored, kept, quarantined, test (sent by `room-ledger doctor`), refused (not authenticated, too large, or not
 * JSON), or failed (nothing was written: too many at once, or store unavailable).
 */
const callbacksReceived = counter('live_callbacks_total', 'Callbacks by what became of them', ['result'])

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
  let last: { readonly at: number; readonly command: string | undefined; readonly sender: string } | undefined
  const warn = onceAMinute((reason, from, count) =>
    log('warn', `callback refused: ${reason} From ${from}; ${count} since this was last logged`),
  )
  const lastReceived = (): ReceivedCallback | null => (last ? { ...last, at: new Date(last.at).toISOString() } : null)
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
      const at = Date.now()
      last = { at, command, sender }
      const delayMs = occurredAt === undefined ? null : Math.max(0, at - Date.parse(occurredAt))
      arrivals.add({ at: new Date(at).toISOString(), command: command?.slice(0, maxCommand) ?? null, sender, result, delayMs })
      if (command !== undefined) missing.delete(command)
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
