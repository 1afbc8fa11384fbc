import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { formatCsvRow, decodeCsvCell } from '#formats'

/** A minimal RFC 4180 parser. */
const parseCsv = (text: string): string[][] => {
  const rows: string[][] = []
  let [row, cell, isInQuotes]: [string[], string, boolean] = [[], '', false]
  for (let index = 0; index < text.length; index += 1) {
    const char = text[index]!
    if (isInQuotes) {
      if (char !== '"') {
        cell += char
      } else if (text[index + 1] === '"') {
        cell += '"'
        index += 1
      } else {
        isInQuotes = false
      }
    } else if (char === '"') {
      isInQuotes = true
    } else if (char === ',') {
      row.push(cell)
      cell = ''
    } else if (char === '\r' && text[index + 1] === '\n') {
      rows.push([...row, cell])
      ;[row, cell] = [[], '']
      index += 1
    } else {
      cell += char
    }
  }
  expect(isInQuotes).toBe(false)
  return rows
}

const roundTripCell = (value: unknown): string => {
  const [[cell, end] = [], ...extraRows] = parseCsv(formatCsvRow([value, 'end']))
  expect([end, extraRows]).toEqual(['end', []])
  return cell!
}

describe('the CSV cell formatter', () => {
  it('round-trips any string without letting a spreadsheet evaluate it', async () => {
    const cellValues = fc.string({
      unit: fc.constantFrom('=', '+', '-', '@', '\t', '\r', '\n', ' ', '"', "'", ',', ';', 'a', 'e', '1', '0', '\u200b', '＝', '💥'),
    })
    await fc.assert(
      fc.property(cellValues, (value) => {
        const cell = roundTripCell(value)
        expect(decodeCsvCell(cell)).toBe(value)
        // The only formula allowed is a plain string literal.
        expect(cell.replace(/^="[^"=@|]*"$/, '').replace(/^[\s"\p{Cf}]+/u, '')).not.toMatch(/^[=+\-@]/)
      }),
      { numRuns: 2_000 },
    )
  })

  it.each(['=1+1', '@SUM(A1)', '+cmd', '-a', '\t=1', '\rx', '  =1', '" =1', "' =1", '\u200b=1', '|cmd', '\n1', '="0042"'])(
    'prefixes the formula %j with an apostrophe',
    (value) => {
      expect(roundTripCell(value)).toBe(`'${value}`)
    },
  )

  // With the formula, LibreOffice 7.4 and Gnumeric 1.12 display each value unchanged. Without it, at least one of those programs or Excel
  // converts the value.
  it.each([
    '0042',
    '7123456789012345678',
    '1e5',
    '1E+5',
    '10:30',
    '1/2',
    'TRUE',
    'false',
    '3-4',
    '2026-03-01',
    '1.10',
    '1,5',
    ' 42',
    '-5',
    '+4915112345678',
    '- 1',
    '50%',
    '$5',
    '(5)',
    '1 2/3',
    '12:30 pm',
    '3PM',
    '1-Mar',
    'MAR1',
    'Sept 2',
    '3 March',
    '１２',
    '٣',
  ])('wraps %j in a formula so that a spreadsheet does not convert it', (value) => {
    expect(roundTripCell(value)).toBe(`="${value}"`)
  })

  it.each([
    '',
    'a=1',
    'anna',
    "o'neil",
    'live_42',
    'mary1',
    'maya7',
    'decade1',
    '1f',
    'a-b@c',
    '2026-01-01T00:00:00.000Z',
    '9'.repeat(256),
  ])('leaves %j unchanged', (value) => {
    expect(roundTripCell(value)).toBe(value)
  })

  it.each([
    [42, '42'],
    [true, 'true'],
    [null, ''],
    [undefined, ''],
    [{ a: '=1' }, '{"a":"=1"}'],
  ])('formats the non-string value %j as %j', (value, cell) => {
    expect(roundTripCell(value)).toBe(cell)
  })
})
