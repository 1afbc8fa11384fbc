import { existsSync } from 'node:fs'
import { mkdtemp, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { expect } from 'vitest'
import { readCodeBlock, startExternalProgram, type ExternalProgram } from '../programs/documented-programs.js'
import { eventually, type World } from '../service/world.js'

export interface ConsumerOptions {
  readonly page: string
  /** The consumer's file name, which appears in the first line of its code block. */
  readonly file: string
  readonly command: string
  readonly env: Readonly<Record<string, string>>
  /** Returns the IDs of the events that the consumer has recorded as handled. */
  readHandledIds(directory: string): readonly string[]
  /** Whether the consumer stores copies of events and deletes them when an account is erased. */
  readonly keepsCopies?: boolean
  /** Whether the consumer also loads the erased versions of the copies that it deletes. */
  readonly reloadsErased?: boolean
}

/** Creates a function that reads the event IDs from a consumer's SQLite database, in insertion order. */
export const createEventIdReader =
  (database: string) =>
  (directory: string): readonly string[] => {
    const file = join(directory, database)
    if (!existsSync(file)) {
      return []
    }
    const db = new DatabaseSync(file, { readOnly: true, timeout: 5_000 })
    try {
      const table = db.prepare("SELECT 1 FROM sqlite_master WHERE name = 'events'").get()
      return table === undefined
        ? []
        : db
            .prepare('SELECT id FROM events ORDER BY rowid')
            .all()
            .map(({ id }) => String(id))
    } finally {
      db.close()
    }
  }

/**
 * Creates a room named after an account, erases the account, and waits until the consumer has deleted its copies of the room's events.
 * @param listCopiedIds returns the IDs of all events that the consumer has a copy of
 */
export const verifyConsumerErasure = async (world: World, account: string, listCopiedIds: () => readonly string[]): Promise<void> => {
  const roomId = `live_${account}`
  const sendCallback = (command: string, EventTime: number, fields: object) =>
    world.callback({ CallbackCommand: `Live.${command}`, EventTime, Operator_Account: account, ...fields }).expect(200)
  const createdAt = Date.now() - 60_000
  await sendCallback('CallbackAfterCreateRoom', createdAt, { RoomInfo: { RoomId: roomId, Owner_Account: account } })
  await sendCallback('CallbackAfterDestroyRoom', createdAt + 1, { RoomId: roomId, EventType: 'DestroyByUser' })
  const ids = (await world.store.events(`room-${roomId}`)).map(({ id }) => id)
  await eventually(() => ids.every((id) => listCopiedIds().includes(id)))
  await world.api('post', '/v1/erasures').send({ account, reason: 'Asked for' }).expect(202)
  await eventually(() => !ids.some((id) => listCopiedIds().includes(id)))
}

/** Creates a function that sends callbacks for three rooms, one at a time, and retries each until the service accepts it. */
const createCallbackWriter = (world: World, roomPrefix: string) => {
  let sentCount = 0
  return async (count: number): Promise<void> => {
    for (const end = sentCount + count; sentCount < end; sentCount += 1) {
      const body = {
        CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo',
        Operator_Account: 'anna',
        RoomInfo: { RoomId: `${roomPrefix}-${sentCount % 3}`, RoomName: `Name ${sentCount} "with\\n\\n all\n\nsorts" – 房间` },
        EventTime: 1_774_546_156_000 + sentCount,
      }
      await eventually(
        () =>
          world.callback(body).then(
            ({ status }) => status,
            () => 0,
          ),
        (status) => status === 200,
      )
    }
  }
}

/**
 * Extracts a consumer from a documentation page and runs it unchanged while callbacks arrive. The consumer is killed and
 * restarted, and then the service is restarted. By the end, the consumer must have handled every event in ledger order.
 * @param world must listen on the same port after a restart
 * @param roomPrefix a room ID prefix that no other test uses
 */
export const verifyDocumentedConsumer = async (
  world: World,
  roomPrefix: string,
  { page, file, command, env, readHandledIds, keepsCopies = false, reloadsErased = false }: ConsumerOptions,
): Promise<void> => {
  const directory = await mkdtemp(join(tmpdir(), 'room-ledger-consumer-'))
  await symlink(resolve('node_modules'), join(directory, 'node_modules'), 'junction')
  await writeFile(join(directory, file), await readCodeBlock(page, `${file}:`))
  const consumers: ExternalProgram[] = []
  const start = (): ExternalProgram => {
    const program = startExternalProgram(command, [file], { cwd: directory, env })
    consumers.push(program)
    return program
  }
  const write = createCallbackWriter(world, roomPrefix)
  const readLedgerIds = async () =>
    (await world.store.events('room-')).filter(({ stream }) => stream.startsWith(`room-${roomPrefix}-`)).map(({ id }) => id)
  /** Counts a redelivered event at its first delivery, and ignores events that other tests wrote to a shared store. */
  const filterHandledIds = (ids: readonly string[]) => [...new Set(readHandledIds(directory))].filter((id) => ids.includes(id))
  const waitUntilCaughtUp = async (): Promise<void> => {
    const ledgerIds = await readLedgerIds()
    await eventually(
      () => filterHandledIds(ledgerIds).length,
      (count) => count === ledgerIds.length,
    )
  }

  try {
    await write(20)
    const firstConsumer = start()
    await waitUntilCaughtUp()
    const writesDuringKill = write(40)
    await eventually(() => readHandledIds(directory).length >= 30)
    await firstConsumer.kill()
    await writesDuringKill
    await write(20)
    expect(filterHandledIds(await readLedgerIds()).length).toBeLessThan(80)
    start()
    await waitUntilCaughtUp()
    const writesDuringRestart = write(40)
    await world.restart()
    await writesDuringRestart
    await waitUntilCaughtUp()
    const ledgerIds = await readLedgerIds()
    expect(ledgerIds).toHaveLength(120)
    expect(filterHandledIds(ledgerIds)).toEqual(ledgerIds)
    if (keepsCopies) {
      await verifyConsumerErasure(world, `owner-${roomPrefix}`, () => readHandledIds(directory))
    }
    if (reloadsErased) {
      const { events } = (await world.api('get', '/v1/events?after=start&types=RoomCreated,RoomDestroyed')).body
      const erasedIds: string[] = events.filter(({ erasureid }) => erasureid).map(({ id }) => id)
      expect(erasedIds).not.toEqual([])
      await eventually(() => erasedIds.every((id) => readHandledIds(directory).includes(id)))
    }
  } catch (error) {
    throw new Error(`${(error as Error).message}\nConsumer output:\n${consumers.map((consumer) => consumer.output()).join('\n--\n')}`, {
      cause: error,
    })
  } finally {
    await Promise.all(consumers.map((consumer) => consumer.kill()))
    await rm(directory, { recursive: true, force: true })
  }
}
