import { rmSync } from 'node:fs'
import { resolve } from 'node:path'

/** Returns the directory in which a restore to EventStoreDB prepares its copy. */
export const getRestoreDirectory = (dataDir: string): string => resolve(dataDir, 'room-ledger-restoring')

/** Erasures do not apply to the files that an interrupted restore has left. */
export const removeRestoreDirectory = (dataDir: string): void => rmSync(getRestoreDirectory(dataDir), { recursive: true, force: true })
