/**
 * Infrastructure for read-model databases ("derived files"). A projector builds each SQLite file from the event log, usually in a worker
 * thread. Start with `open-projector.ts`, which writes a file, and `derived-file-reader.ts`, which reads it.
 */
export { createReadModelFile, type ReadModelFileOptions, type ReadModelSchema } from './derived-file.js'
export { getReadModelFilePath, moveLegacyReadModelFiles, removeReadModelFile } from './derived-paths.js'
export type { Projector } from './projector.js'
export { openProjector, type ReadModelWriter, type ProjectorOptions } from './open-projector.js'
export { createLogCheckpointWriter, readLogCheckpoint } from './log-checkpoint.js'
export { getErrorMessage } from './error-message.js'
export { openReadModelReader } from './derived-file-reader.js'
export { serveProjectors, type ProjectorHostFactory } from './serve-projectors.js'
export { startProjectorThread, type ProjectorThread } from './start-projector-thread.js'
export { packId, packTime, unknownTime, unpackColumn } from './packed-columns.js'
export { packJson, unpackJson } from './packed-json.js'
