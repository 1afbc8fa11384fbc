import { DatabaseSync } from 'node:sqlite'
import { join } from 'node:path'
import type { JsonObject, RecordedEvent } from '#store'
import { openEsdbStoreWithoutProjections } from '#store/eventstoredb'
import { startDouble, type Double } from '../../double/index.js'

/** The store that the end-to-end tests run against. Each project in vitest.config.ts selects one. */
export const engineUnderTest: 'eventstoredb' | 'sqlite' = process.env['TEST_ENGINE'] === 'eventstoredb' ? 'eventstoredb' : 'sqlite'

/** The URL of a real EventStoreDB that is empty when the run starts. If it is unset, tests use the in-memory double. */
export const realServerUrl = process.env['TEST_EVENTSTORE_URL']

export interface StoredEvent {
  readonly id: string
  readonly stream: string
  readonly type: string
  readonly data: JsonObject
  readonly metadata: JsonObject
}

/** Reads the events of all streams with a prefix directly from the store, in log order. */
export const readStoreEvents = async (url: string, prefix: string): Promise<RecordedEvent[]> =>
  url.startsWith('sqlite:') ? readSqliteFile(url.slice('sqlite:'.length), prefix) : readServerEvents(url, prefix)

export interface TestStore {
  readonly url: string
  /** The environment variables that point the service at this store. */
  readonly env: Readonly<Record<string, string>>
  /** Reads the events of all streams with a prefix directly from the store, in log order. */
  events(prefix: string): Promise<StoredEvent[]>
  /** Set only if the store is the EventStoreDB double. */
  readonly double?: Double
  close(): Promise<void>
}

/** @param directory a directory for the store's files, which the caller must remove */
export const openTestStore = async (directory: string, engine = engineUnderTest): Promise<TestStore> => {
  const createEnv = (url: string) => ({ EVENT_STORE_URL: url })
  if (engine === 'sqlite') {
    const file = join(directory, 'room-ledger.db')
    const url = `sqlite:${file}`
    return { url, env: createEnv(url), events: async (prefix) => readSqliteFile(file, prefix), close: async () => undefined }
  }
  if (realServerUrl) {
    return {
      url: realServerUrl,
      env: createEnv(realServerUrl),
      events: (prefix) => readServerEvents(realServerUrl!, prefix),
      close: async () => undefined,
    }
  }
  const double = await startDouble()
  return {
    double,
    url: double.url,
    env: createEnv(double.url),
    events: (prefix) => readServerEvents(double.url, prefix),
    close: () => double.close(),
  }
}

const readSqliteFile = (file: string, prefix: string): RecordedEvent[] => {
  const db = new DatabaseSync(file, { readOnly: true })
  try {
    const statement = db.prepare(
      'SELECT id, stream, revision, position, type, data, metadata FROM events WHERE substr(stream, 1, ?) = ? ORDER BY position',
    )
    return statement.all(prefix.length, prefix).map(
      ({ data, metadata, position, ...event }) =>
        ({
          ...event,
          position: BigInt(Number(position)),
          data: JSON.parse(String(data)),
          metadata: JSON.parse(String(metadata)),
        }) as RecordedEvent,
    )
  } finally {
    db.close()
  }
}

/** Reads the events of all streams with a prefix from an EventStoreDB server, in log order. */
export const readServerEvents = async (connectionString: string, prefix: string): Promise<RecordedEvent[]> => {
  const store = await openEsdbStoreWithoutProjections({ connectionString })
  try {
    return await Array.fromAsync(store.readAll({ prefixes: [prefix] }))
  } finally {
    await store.close()
  }
}
