/** JSON beyond `JSON.parse`, and CSV for programs and spreadsheets. Runs in a browser too. */
export { formatCsvRow, decodeCsvCell } from './csv.js'
export { SerializedJson } from './serialized-json.js'
export { readRawJsonMembers } from './raw-json-members.js'
export { scanJson } from './scan-json.js'
export { tryParseJson } from './try-parse-json.js'
