import { randomUUID } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { Client, escapeIdentifier, types } from 'pg'
import { createLedgerClient } from '#client'
import { findLongestServingOwner, getKnownOwnerPeriods, onAirEventTypes, roomEventTypes } from '#room'
import type { Postgres } from '../servers/postgres.js'
import { runProgram } from '../programs/program.js'

export interface ServiceAccess {
  readonly url: string
  readonly secret: string
}

const tableNames = ['events', 'rooms', 'broadcasts', 'ownerships', 'owner_changes', 'on_air', 'coverage_gaps', 'operations', 'room_history']
const omittedEventFields = { specversion: null, datacontenttype: null, dataschema: null, partitionkey: null }

const normalizeValue = (value: unknown): unknown => {
  if (typeof value === 'string') {
    return value.replaceAll('\0', '\ufffd').toWellFormed()
  }
  const isObject = typeof value === 'object' && value !== null && !Array.isArray(value)
  return isObject
    ? Object.fromEntries(
        Object.keys(value)
          .toSorted()
          .map((key) => [normalizeValue(key), value[key]]),
      )
    : value
}

const toSnakeCase = (name: string): string => name.replaceAll(/[A-Z]/g, '_$&').toLowerCase()
const sortByKey = (rows) => rows.toSorted((a, b) => (a.key < b.key ? -1 : 1))

const flattenPeople = ({ actor, requestedBy }) => ({
  actorId: actor?.id,
  requestedById: requestedBy?.id,
  onBehalfOf: requestedBy?.onBehalfOf,
})
const withFlatPeople = (item) => ({ ...item, ...flattenPeople(item) })

/** Makes API items and table rows comparable. */
const normalizeRows = (rows: readonly object[]): string[] =>
  rows
    .map((row) => Object.entries(row).filter(([, value]) => value !== null))
    .map((fields) => Object.fromEntries(fields.map(([name, value]) => [toSnakeCase(name), value])))
    .map((row) => JSON.stringify(row, (_key, value) => normalizeValue(value)))
    .toSorted()

/** Returns the tables after a sync, and what they should contain. It starts over if background work has changed the ledger meanwhile. */
export const syncAndReadTables = async (access: ServiceAccess, warehouse) => {
  const expected = await readExpectedTables(access)
  await warehouse.sync(access)
  const tables = await warehouse.readTables()
  return isDeepStrictEqual(expected, await readExpectedTables(access)) ? { tables, expected } : syncAndReadTables(access, warehouse)
}

/** Reads what the tables should contain. It uses the ordinary lists, rather than the requests that `sync` sends. */
export const readExpectedTables = async ({ url, secret }: ServiceAccess): Promise<Record<string, string[]>> => {
  const client = createLedgerClient({ url, apiKey: secret })
  const list = (operationId, params = {}) => Array.fromAsync(client.paginate(operationId, { ...params, limit: 500 }))
  const listEach = async (operationId, name, values) =>
    (
      await Array.fromAsync(values, async (value) =>
        (await list(operationId, { [name]: value })).map((item) => ({ [name]: value, ...item })),
      )
    ).flat()
  const events = []
  for (let after = 'start'; ;) {
    const page = await client.listEvents({ after, limit: 500, types: [...roomEventTypes, ...onAirEventTypes] })
    if (page.cursor === after) {
      break
    }
    events.push(...page.events)
    after = page.cursor
  }
  const rooms = await list('listRooms', { recordedSince: new Date(0), sort: 'roomId' })
  const roomIds = rooms.map(({ roomId }) => roomId)
  const trails = await listEach('getRoomOwners', 'roomId', roomIds)
  const tables = {
    events: events.map((event) => ({ ...event, ...omittedEventFields })),
    rooms,
    broadcasts: (await list('listBroadcasts', { include: 'requester' })).map((broadcast) => ({
      ...broadcast,
      ...flattenPeople(broadcast.ending ?? {}),
      endingKind: broadcast.ending?.kind,
      ...broadcast.statistics,
      ...(broadcast.status === 'live' && { secondsAtLeast: null, onAir: null, onAirSeconds: null }),
      seatsRecorded: broadcast.onAirSeconds !== null,
      creditedOwner: findLongestServingOwner(getKnownOwnerPeriods(broadcast)),
    })),
    ownerships: await listEach('listOwnerships', 'account', new Set(trails.map(({ to }) => to))),
    owner_changes: (await list('listOwnerChanges')).map((change) => ({
      ...withFlatPeople(change),
      fromOwner: change.from,
      toOwner: change.to,
    })),
    on_air: await listEach('listOnAir', 'roomId', roomIds),
    operations: (await list('listOperations', { include: 'room' })).map(withFlatPeople),
    room_history: (await listEach('getRoomHistory', 'roomId', roomIds)).map(withFlatPeople),
    coverage_gaps: await list('listCoverageGaps'),
  }
  return Object.fromEntries(Object.entries(tables).map(([name, rows]) => [name, normalizeRows(rows)]))
}

/** Reads the API's summary that `host_days` must equal for the same arguments. Without a last day, it ends at `now`. */
export const readPayStatement = async (
  { url, secret, now }: ServiceAccess & { readonly now?: string },
  zone,
  firstDay?,
  lastDay?,
  minSeconds?,
) => {
  const to = lastDay ? new Date(Date.parse(lastDay) + 86_400_000).toISOString().slice(0, 10) : now
  const request = { by: 'owner-day', zone, from: firstDay ?? undefined, to, minSeconds }
  const items = await Array.fromAsync(createLedgerClient({ url, apiKey: secret }).paginate('sumBroadcasts', request))
  return sortByKey(items.map((item) => Object.fromEntries(Object.entries(item).map(([name, value]) => [toSnakeCase(name), value]))))
}

/** Runs `sync` against one schema, and reads its tables. */
export const openWarehouse = async ({ env }: Postgres, schema = `Ledger "${randomUUID()}"`) => {
  const client = new Client({ host: env.PGHOST, user: env.PGUSER, database: env.PGDATABASE, port: Number(env.PGPORT ?? 5432) })
  client.setTypeParser(types.builtins.INT8, Number)
  await client.connect()
  await client.query(`SET search_path = ${escapeIdentifier(schema)}`)
  const query = async (sql: string, ...values: unknown[]) => (await client.query(sql, values)).rows
  const start = ({ url, secret }: ServiceAccess, flags: readonly string[] = [], build?: string) => {
    const keyFile = join(env.PGHOST, `${randomUUID()}.key`)
    writeFileSync(keyFile, `${secret}\r\n`)
    const defaults = { '--service': url, '--key-file': keyFile, '--to': 'postgres://', '--schema': schema }
    const args = ['sync', ...Object.entries(defaults).flatMap((option) => (flags.includes(option[0]) ? [] : option)), ...flags]
    return runProgram(args, env, env.PGHOST, build)
  }
  const run = async (...args: Parameters<typeof start>) => {
    const program = start(...args)
    return { ...(await program.ended), output: program.output() }
  }
  return {
    query,
    start,
    run,
    /** Returns the command's output. @throws Error if it fails */
    sync: async (...args: Parameters<typeof start>): Promise<string> => {
      const { code, output } = await run(...args)
      if (code !== 0) {
        throw new Error(`sync exited with code ${code}:\n${output}`)
      }
      return output
    },
    readHostDays: async (...args: unknown[]) =>
      sortByKey(await query(`SELECT *, day::text FROM host_days(${args.map((_, index) => `$${index + 1}`).join()})`, ...args)),
    readTables: async (): Promise<Record<string, string[]>> =>
      Object.fromEntries(await Array.fromAsync(tableNames, async (name) => [name, normalizeRows(await query(`SELECT * FROM ${name}`))])),
    [Symbol.asyncDispose]: () => client.end(),
  }
}
