/** JSON beyond `JSON.parse`, and CSV for programs and spreadsheets. Runs in a browser too. */
export { csvRow, textOfCell } from './csv.js'
export { JsonText } from './json-text.js'
export { membersOf } from './members-of.js'
export { scanJson } from './scan-json.js'
export { tryParse } from './try-parse.js'
