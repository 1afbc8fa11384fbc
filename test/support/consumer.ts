import { existsSync } from 'node:fs'
import { mkdtemp, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { expect } from 'vitest'
import { codeOf, startForeign, type ForeignProgram } from './how-to.js'
import { eventually, type World } from './world.js'

export interface ConsumerOptions {
  readonly page: string
  /** The consumer's file name, which appears in the first line of its code block. */
  readonly file: string
  readonly command: string
  readonly env: Readonly<Record<string, string>>
  /** Returns the IDs of the events that the consumer has recorded as handled. */
  handled(folder: string): readonly string[]
  /** Whether the consumer stores copies of events and deletes them when an account is erased. */
  readonly keepsCopies?: boolean
}

/** Creates a function that reads the event IDs from a consumer's SQLite database, in insertion order. */
export const createEventIdReader =
  (database: string) =>
  (folder: string): readonly string[] => {
    const file = join(folder, database)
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
 * @param kept returns the IDs of all events that the consumer has a copy of
 */
export const verifyConsumerErasure = async (world: World, account: string, kept: () => readonly string[]): Promise<void> => {
  const roomId = `live_${account}`
  const tell = (command: string, EventTime: number, more: object) =>
    world.callback({ CallbackCommand: `Live.${command}`, EventTime, Operator_Account: account, ...more }).expect(200)
  const begun = Date.now() - 60_000
  await tell('CallbackAfterCreateRoom', begun, { RoomInfo: { RoomId: roomId, Owner_Account: account } })
  await tell('CallbackAfterDestroyRoom', begun + 1, { RoomId: roomId, EventType: 'DestroyByUser' })
  const ids = (await world.store.events(`room-${roomId}`)).map(({ id }) => id)
  await eventually(() => ids.every((id) => kept().includes(id)))
  await world.api('post', '/v1/erasures').send({ account, reason: 'Asked for' }).expect(202)
  await eventually(() => !ids.some((id) => kept().includes(id)))
}

/** Creates a function that sends callbacks for three rooms, one at a time, and retries each until the service accepts it. */
const writer = (world: World, rooms: string) => {
  let written = 0
  return async (count: number): Promise<void> => {
    for (const end = written + count; written < end; written += 1) {
      const body = {
        CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo',
        Operator_Account: 'anna',
        RoomInfo: { RoomId: `${rooms}-${written % 3}`, RoomName: `Name ${written} "with\\n\\n all\n\nsorts" – 房间` },
        EventTime: 1_774_546_156_000 + written,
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
 * @param rooms a room ID prefix that no other test uses
 */
export const verifyDocumentedConsumer = async (
  world: World,
  rooms: string,
  { page, file, command, env, handled, keepsCopies = false }: ConsumerOptions,
): Promise<void> => {
  const folder = await mkdtemp(join(tmpdir(), 'room-ledger-consumer-'))
  await symlink(resolve('node_modules'), join(folder, 'node_modules'), 'junction')
  await writeFile(join(folder, file), await codeOf(page, `${file}:`))
  const started: ForeignProgram[] = []
  const start = (): ForeignProgram => {
    const program = startForeign(command, [file], { cwd: folder, env })
    started.push(program)
    return program
  }
  const write = writer(world, rooms)
  const ledger = async () =>
    (await world.store.events('room-')).filter(({ stream }) => stream.startsWith(`room-${rooms}-`)).map(({ id }) => id)
  /** Counts a redelivered event at its first delivery, and ignores events that other tests wrote to a shared store. */
  const handledOf = (ids: readonly string[]) => [...new Set(handled(folder))].filter((id) => ids.includes(id))
  const follows = async (): Promise<void> => {
    const all = await ledger()
    await eventually(
      () => handledOf(all).length,
      (count) => count === all.length,
    )
  }

  try {
    await write(20)
    const first = start()
    await follows()
    const more = write(40)
    await eventually(() => handled(folder).length >= 30)
    await first.kill()
    await more
    await write(20)
    expect(handledOf(await ledger()).length).toBeLessThan(80)
    start()
    await follows()
    const meanwhile = write(40)
    await world.restart()
    await meanwhile
    await follows()
    const all = await ledger()
    expect(all).toHaveLength(120)
    expect(handledOf(all)).toEqual(all)
    if (keepsCopies) {
      await verifyConsumerErasure(world, `owner-${rooms}`, () => handled(folder))
    }
  } catch (error) {
    throw new Error(`${(error as Error).message}\nThe consumer said:\n${started.map((one) => one.output()).join('\n--\n')}`, {
      cause: error,
    })
  } finally {
    await Promise.all(started.map((one) => one.kill()))
    await rm(folder, { recursive: true, force: true })
  }
}
