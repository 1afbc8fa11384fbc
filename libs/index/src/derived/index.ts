/**
 * Infrastructure for read-model databases ("derived files"). A projector builds each SQLite file from the event log, usually in a worker
 * thread. Start with `open-projector.ts`, which writes a file, and `derived-file-reader.ts`, which reads it.
 */
export { createDerivedFile, type DerivedFileOptions, type DerivedFileSchema } from './derived-file.js'
export { derivedFilePath, moveLegacyDerivedFiles, removeDerivedFile } from './derived-paths.js'
export type { Projector } from './projector.js'
export { openProjector, type DerivedFileWriter, type ProjectorOptions } from './open-projector.js'
export { createLogCheckpointWriter, readLogCheckpoint } from './log-checkpoint.js'
export { errorMessageOf } from './error-message.js'
export { openDerivedFileReader } from './derived-file-reader.js'
export { serveProjectors, type OpenProjectors } from './serve-projectors.js'
export { startProjectorThread, type ProjectorThread } from './start-projector-thread.js'
