/**
 * Writes small files so that they survive a power failure. That takes two flushes: one of the file for its content, and one of the
 * directory for its name. Use this library for every file that a later start or command depends on. It also reads small files,
 * and refuses one that is far too large.
 */
export { FileTooLargeError, readSmallFile } from './read.js'
export { syncDirectory, syncDirectoryAsync, syncFile } from './sync.js'
export { createDirectoryDurably, replaceFileAtomically, replaceFileAtomicallySync, writeFileDurably } from './write.js'
