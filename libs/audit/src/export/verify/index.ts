// Verifying an export. It runs in a browser too: no file that this leads to imports Node's modules.
export { cutLines, inUtf8, linesOf } from './lines-of.js'
export { reportOf, verifyExport, type Verdict } from './verify-export.js'
export { readTrust, statementsIn, type Trust } from './trust.js'
export { english, say, type Sentence, type Words } from './words.js'
