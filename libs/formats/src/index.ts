/**
 * Text format helpers that work in both Node and browsers. `csv.ts` writes CSV that is safe to open in a spreadsheet, and
 * `calendar.ts` converts dates and times between zones, and `parse-api-time.ts` reads the times that the API accepts.
 * The other files handle JSON in ways that `JSON.parse` cannot, such as reading a long number without losing digits;
 * start with `scan-json.ts`.
 */
export { findInstants, getStartOfDay, isCalendarDate } from './calendar.js'
export { isAccountValue, jsonTokenPattern, readBodyValues, type BodyValue } from './body-values.js'
export {
  CsvDate,
  decodeCsvCell,
  formatCsvLine,
  formatCsvRow,
  writeCsvTable,
  type CsvColumns,
  type CsvIdStyle,
  type CsvOptions,
} from './csv.js'
export { decodeText, findEncodingProblem } from './decode-text.js'
export { describeConnectionFailure } from './connection-failure.js'
export { foldText } from './fold-text.js'
export { apiTimeFormats, minUnixTimestampMs, parseApiTime, toTimestamp } from './parse-api-time.js'
export { parseHeaderLines } from './header-lines.js'
export { readRawJsonMembers } from './raw-json-members.js'
export { scanJson } from './scan-json.js'
export { SerializedJson } from './serialized-json.js'
export { isSingleLine } from './single-line.js'
export { getUtcOffsetMs } from './time-zone.js'
export { tryParseJson } from './try-parse-json.js'
export { sqliteContentSuffixes, sqliteFileSuffixes } from './sqlite-files.js'
