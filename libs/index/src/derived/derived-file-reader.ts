import { DatabaseSync } from 'node:sqlite'
import { StoreUnavailable } from '#store'
import { isSqliteCorruptionError, acquireFileSwapLock } from '#store/sqlite-file'
import type { DerivedFileOptions } from './derived-file.js'
import type { Projector } from './projector.js'

/**
 * Reads a derived file over a connection of its own, beside the one that keeps it, perhaps in another thread.
 * @param keeper keeps the file; it ends with the reader
 * @param open prepares what reads the file; called again whenever the file was replaced
 */
export const openDerivedFileReader = <Reader>(
  keeper: Projector,
  { file, store, logger }: DerivedFileOptions,
  open: (db: DatabaseSync) => Reader,
) => {
  let opened: { readonly db: DatabaseSync; readonly reader: Reader; readonly fileId: string } | undefined
  let isClosed = false
  let isRebuilding = false

  const close = (): void => {
    opened?.db.close()
    opened = undefined
  }
  const currentReader = (): Reader => {
    if (isClosed) {
      throw new StoreUnavailable(`${file} was closed`)
    }
    const { fileId } = keeper.status()
    return opened?.fileId === fileId ? opened.reader : reopen(fileId)
  }
  const reopen = (fileId: string): Reader => {
    close()
    using _ = acquireFileSwapLock()
    const db = new DatabaseSync(file, { readOnly: true, timeout: 2_000 })
    opened = { db, reader: open(db), fileId }
    return opened.reader
  }
  const rebuild = async (damage: unknown): Promise<void> => {
    if (isRebuilding) {
      return
    }
    isRebuilding = true
    logger?.warn({ file, err: damage }, `${file} is damaged. Rebuilding it from the event log`)
    await keeper.rebuild().catch((err: unknown) => logger?.warn({ file, err }, `Could not rebuild ${file}`))
    isRebuilding = false
  }

  return {
    ...keeper,
    status: () => {
      const { position, caughtUp } = keeper.status()
      return { position, caughtUp: caughtUp && !isRebuilding }
    },
    /** Another one after each time that the file was replaced. */
    fileId: (): string => keeper.status().fileId,
    /** Waits for what is in the log at this moment; `false` when it is not in within so many milliseconds. @throws StoreUnavailable */
    catchUp: async (timeoutMs: number): Promise<boolean> => keeper.waitFor(await store.head(), timeoutMs),
    stop: async (): Promise<void> => {
      // First, so that the keeper closes the file as the last one and in good order.
      isClosed = true
      close()
      await keeper.stop()
    },
    /** Reads the content. Where the file turns out to be damaged, the call fails and the file is rebuilt. */
    read: <Answer>(question: (reader: Reader) => Answer): Answer => {
      try {
        return question(currentReader())
      } catch (error) {
        if (isSqliteCorruptionError(error)) {
          void rebuild(error)
        }
        throw error
      }
    },
  }
}
