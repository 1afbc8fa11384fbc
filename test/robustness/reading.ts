import { readExportLines, verifyExport, type TrustedKeyLookup } from '#audit/export/verify'
import type { LoggedEvent } from './model/callback.js'
import { ensure, Violation } from './model/invariants.js'
import type { Views } from './model/views.js'
import { clock } from './simulation/clock.js'
import type { Instance } from './simulation/instance.js'

/** In simulated time. The slowest recovery is the takeover of a crashed instance's job, after five minutes. */
const recoveryTimeoutMs = 15 * 60_000

/** Repeats a check while it finds unfinished work. Any other violation fails at once. */
export const untilFinished = async <Result>(check: () => Promise<Result>): Promise<Result> => {
  const startedAt = clock.now()
  for (;;) {
    try {
      return await check()
    } catch (error) {
      const elapsedMs = clock.now() - startedAt
      if (!(error instanceof Violation) || error.invariant !== 'finishes' || elapsedMs > recoveryTimeoutMs) {
        throw error
      }
      // Skipping is cheaper than running every poll of a long wait.
      clock.skip(elapsedMs / 8)
      await clock.sleep(200)
    }
  }
}

/** Returns the body of a response that claims to be complete. Call it inside `untilFinished`. */
export const read = async (instance: Instance, path: string) => {
  const { status, body, text } = await instance.call('GET', path)
  ensure('finishes', status === 200 && body.indexLag === undefined && !body.inboxBacklog, `GET ${path}: ${status} ${text}`)
  return body
}

export const readList = async (instance: Instance, path: string) => {
  const items = []
  let cursor = ''
  do {
    const page = await read(instance, `${path}?limit=7${cursor && `&cursor=${encodeURIComponent(cursor)}`}`)
    items.push(...page.items)
    cursor = page.nextCursor
  } while (cursor)
  return items
}

/** Returns undefined unless the export is sealed. */
export const readExport = async (instance: Instance, query = '') => {
  const { status, text } = await instance.call('GET', `/v1/audit/export${query}`)
  const lines =
    status === 200
      ? text
          .trim()
          .split('\n')
          .map((line) => JSON.parse(line))
      : []
  const checkpoint: string | undefined = lines.at(-1)?.checkpoint
  const entries: { leaf: string; content: LoggedEvent }[] = lines.filter(({ leaf }) => leaf)
  return checkpoint
    ? { text, checkpoint, leaves: entries.map(({ leaf }) => leaf), events: entries.map(({ content }) => content) }
    : undefined
}

export const verifyExportText = async (text: string, trust: TrustedKeyLookup): Promise<void> => {
  const result = await verifyExport(readExportLines(new Blob([text]).stream()), { trust })
  ensure('staysProvable', result.ok, `A sealed export does not verify: ${JSON.stringify(result)}`)
}

export const toRoomPath = (roomId: string): string => `/v1/rooms/${encodeURIComponent(roomId)}`

export const readViews = async (instance: Instance): Promise<Views> => {
  const rooms = []
  for (const listed of await readList(instance, '/v1/rooms')) {
    const path = toRoomPath(listed.roomId)
    const [room, history, trail, onAir] = await Promise.all([
      read(instance, path),
      ...['history', 'owners', 'on-air'].map((view) => readList(instance, `${path}/${view}`)),
    ])
    rooms.push({
      listed,
      room: { ...room, expiredBefore: undefined, coverageGaps: undefined, resolvedGaps: undefined },
      history,
      trail,
      onAir,
    })
  }
  return {
    rooms,
    ownerChanges: await readList(instance, '/v1/owner-changes'),
    broadcasts: (await readList(instance, '/v1/broadcasts')).filter(({ status }) => status === 'ended'),
    feedIds: (await read(instance, '/v1/events?limit=500')).events.map(({ id }) => id),
  }
}
