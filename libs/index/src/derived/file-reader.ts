import { DatabaseSync } from 'node:sqlite'
import { StoreUnavailable } from '#store'

export interface FileReader<Reader> {
  /** The reader of the current file. @throws StoreUnavailable after closing */
  today(): Reader
  close(): void
}

/**
 * Reads a derived file over a connection of its own, beside the thread that writes it.
 * @param fileId changes when the file was replaced: it is then opened again
 * @param open prepares what reads it
 */
export const createFileReader = <Reader>(file: string, fileId: () => string, open: (db: DatabaseSync) => Reader): FileReader<Reader> => {
  let opened: { readonly db: DatabaseSync; readonly reader: Reader; readonly id: string } | undefined
  let isClosed = false
  const closeFile = (): void => {
    opened?.db.close()
    opened = undefined
  }
  return {
    today: () => {
      if (isClosed) throw new StoreUnavailable(`${file} was closed`)
      const id = fileId()
      if (opened?.id === id) return opened.reader
      closeFile()
      const db = new DatabaseSync(file, { readOnly: true, timeout: 2_000 })
      opened = { db, reader: open(db), id }
      return opened.reader
    },
    close: () => {
      isClosed = true
      closeFile()
    },
  }
}
