// Verifying an export. It runs in a browser too: no file that this leads to imports Node's modules.
export { splitLines, transcodeToUtf8, readExportLines } from './lines.js'
export { describeVerdict, verifyExport, type ExportVerdict } from './verify-export.js'
export { createTrustedKeyLookup, parseRotationStatements, type TrustedKeyLookup } from './trust.js'
export { englishMessages, formatVerifierMessage, type VerifierMessage, type VerifierMessageCatalog } from './messages.js'
