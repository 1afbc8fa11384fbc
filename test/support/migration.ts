import { createHash, randomBytes, randomUUID } from 'node:crypto'
import { constants, setPriority } from 'node:os'
import { join } from 'node:path'
import type { EventStore, RecordedEvent } from '#store'
import { openSqliteEventStore } from '#store/sqlite'
import { runProgram } from './program.js'

/**
 * Fills a SQLite file with a realistic log: interleaved rooms, occasional multi-event appends, and other kinds of streams
 * in between.
 *
 * @param streamPrefix the prefix of the room streams
 * @returns the path of the file
 */
export const fillLedger = async (directory: string, eventCount: number, streamPrefix: string): Promise<string> => {
  const file = join(directory, 'ledger.db')
  const store = await openSqliteEventStore(file)
  let appendedCount = 0
  let pendingAppends: Promise<unknown>[] = []
  while (appendedCount < eventCount) {
    const stream =
      appendedCount % 40 === 39
        ? `${streamPrefix}Quarantine-unknown`
        : `${streamPrefix}-${Math.floor(Math.random() * Math.max(5, eventCount / 50))}`
    const batchSize = Math.min(eventCount - appendedCount, Math.random() < 0.1 ? 3 : 1)
    pendingAppends.push(
      store.append(
        stream,
        Array.from({ length: batchSize }, (_, i) => createEvent(appendedCount + i)),
        'any',
      ),
    )
    appendedCount += batchSize
    if (pendingAppends.length < 500) {
      continue
    }
    await Promise.all(pendingAppends)
    pendingAppends = []
  }
  await Promise.all(pendingAppends)
  await store.close()
  return file
}

const createEvent = (n: number) => {
  const body = JSON.stringify({
    CallbackCommand: 'Live.CallbackAfterChangeOwner',
    RoomId: `名 "${n}"`,
    pad: randomBytes(150).toString('hex'),
  })
  const time = new Date(1_700_000_000_000 + n * 7).toISOString()
  return {
    id: randomUUID(),
    type: 'OwnerChanged',
    data: { roomId: `${n}`, from: 'anna', to: `ben-${n}` },
    metadata: {
      schema: 1,
      occurredAt: time,
      recordedAt: time,
      source: 'callback',
      salt: randomBytes(32).toString('base64'),
      callback: { command: 'Live.CallbackAfterChangeOwner', bodySha256: createHash('sha256').update(body).digest('hex'), body },
    },
  }
}

export interface MigrationRun {
  readonly ended: Promise<{ readonly code: number | null; readonly stdout: string; readonly stderr: string }>
  kill(): void
  hasEnded(): boolean
  /** Lowers the scheduling priority of the migration process. */
  lowerPriority(): void
}

/** Runs `room-ledger migrate` as a child process. */
export const runMigration = (from: string, to: string, env: Readonly<Record<string, string>> = {}): MigrationRun => {
  const program = runProgram(['migrate', '--from', from, ...(to ? ['--to', to] : [])], env)
  return {
    ended: program.ended.then(({ code }) => ({ code, stdout: program.stdout(), stderr: program.stderr() })),
    kill: () => program.kill('SIGKILL'),
    lowerPriority: () => setPriority(program.pid, constants.priority.PRIORITY_BELOW_NORMAL),
    hasEnded: program.hasEnded,
  }
}

/** Reads the events of all streams with a prefix, in log order. Positions are omitted, because they differ between stores. */
export const readLogWithoutPositions = async (
  store: EventStore,
  streamPrefix: string,
): Promise<readonly Omit<RecordedEvent, 'position'>[]> => {
  const log: Omit<RecordedEvent, 'position'>[] = []
  for await (const { position: _, ...event } of store.readAll({ prefixes: [streamPrefix] })) {
    log.push(event)
  }
  return log
}
