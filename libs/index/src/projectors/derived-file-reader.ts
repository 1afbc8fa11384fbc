import { DatabaseSync } from 'node:sqlite'
import { StoreUnavailableError } from '#store'
import { isSqliteCorruptionError, acquireFileSwapLock } from '#store/sqlite-file'
import type { ReadModelFileOptions } from './derived-file.js'
import type { Projector } from './projector.js'

/**
 * Opens a read-only connection to a read-model database. The projector has its own connection, possibly in another thread.
 * @param projector The projector that writes the database. Stopping the reader also stops the projector.
 * @param createReader Prepares the queries. It is called again whenever the database file has been replaced.
 */
export const openReadModelReader = <Reader>(
  projector: Projector,
  { file, store, logger }: ReadModelFileOptions,
  createReader: (db: DatabaseSync) => Reader,
) => {
  let connection: { readonly db: DatabaseSync; readonly reader: Reader; readonly fileId: string } | undefined
  let isClosed = false
  let isRebuilding = false

  const close = (): void => {
    connection?.db.close()
    connection = undefined
  }
  const currentReader = (): Reader => {
    if (isClosed) {
      throw new StoreUnavailableError(`${file} was closed`)
    }
    const { fileId } = projector.status()
    return connection?.fileId === fileId ? connection.reader : reopen(fileId)
  }
  const reopen = (fileId: string): Reader => {
    close()
    using _ = acquireFileSwapLock()
    const db = new DatabaseSync(file, { readOnly: true, timeout: 2_000 })
    connection = { db, reader: createReader(db), fileId }
    return connection.reader
  }
  const rebuild = async (cause: unknown): Promise<void> => {
    if (isRebuilding) {
      return
    }
    isRebuilding = true
    logger?.warn({ file, err: cause }, `${file} is damaged. Rebuilding it from the event log`)
    await projector.rebuild().catch((err: unknown) => logger?.warn({ file, err }, `Could not rebuild ${file}`))
    isRebuilding = false
  }

  return {
    ...projector,
    status: () => {
      const { position, caughtUp } = projector.status()
      return { position, caughtUp: caughtUp && !isRebuilding }
    },
    /** Returns the last log position that has been processed. Unlike a query, it works even if the file is unusable. */
    position: (): bigint => projector.status().position,
    /** Returns the number of failed attempts since the projector last made progress. */
    failures: (): number => projector.status().failures,
    /** Returns an ID that changes whenever the file is replaced. */
    fileId: (): string => projector.status().fileId,
    /**
     * Waits until the projector has processed every event that is currently in the log. Returns false on timeout.
     * @throws StoreUnavailableError
     */
    catchUp: async (timeoutMs: number): Promise<boolean> => projector.waitFor(await store.head(), timeoutMs),
    stop: async (): Promise<void> => {
      // Close the reader first, so that the projector holds the last connection and can shut the file down cleanly.
      isClosed = true
      close()
      await projector.stop()
    },
    /** Runs a query. If the file turns out to be corrupt, the query throws and a rebuild starts. */
    read: <Result>(query: (reader: Reader) => Result): Result => {
      try {
        return query(currentReader())
      } catch (error) {
        if (isSqliteCorruptionError(error)) {
          void rebuild(error)
        }
        throw error
      }
    },
  }
}
