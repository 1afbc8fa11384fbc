import { expect, it } from 'vitest'
import { escapeControlCharacters } from '../../src/settings/index.js'

it.each([
  ['Name 房间 é 🎤\n', 'Name 房间 é 🎤\n'],
  ['\u001b[31m\r\t\u0000\u009b', '\\u001b[31m\\u000d\\u0009\\u0000\\u009b'],
  ['a\u202eb\u2066c\u200fd\u061ce\u200bf\ufeffg', 'a\\u202eb\\u2066c\\u200fd\\u061ce\\u200bf\\ufeffg'],
  ['\u2028\u2029\u0085\ud800', '\\u2028\\u2029\\u0085\\ud800'],
  ['\u{e0041}', '\\udb40\\udc41'],
])('escapes the control characters in %j as %j', (text, escaped) => {
  expect(escapeControlCharacters(text)).toBe(escaped)
})

it('escapes control characters in JSON without changing the parsed value', () => {
  const value = { name: 'a\u202e\u{e0041}\u2028' }
  expect(JSON.parse(escapeControlCharacters(JSON.stringify(value)))).toEqual(value)
})
