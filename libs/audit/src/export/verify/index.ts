// Verifies an export. Start reading at `verify-export.ts`. This code also runs in browsers, so it must not import Node's built-in modules.
export { evidenceFileNames } from './evidence-files.js'
export { splitLines, transcodeToUtf8, readExportLines } from './lines.js'
export { describeEvidence, describeOtherFormat, describeVerdict, normalizeNote, verifyExport, type ExportVerdict } from './verify-export.js'
export { createTrustedKeyLookup, parseRotationStatements, type TrustedKeyLookup } from './trust.js'
export { englishMessages, formatVerifierMessage, type VerifierMessage, type VerifierMessageCatalog } from './messages.js'
