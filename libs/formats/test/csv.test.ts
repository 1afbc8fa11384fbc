import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { formatCsvRow, decodeCsvCell } from '#formats'

/** RFC 4180, read character by character. */
const parseCsv = (text: string): string[][] => {
  const rows: string[][] = []
  let [row, cell, quoted]: [string[], string, boolean] = [[], '', false]
  for (let at = 0; at < text.length; at += 1) {
    const sign = text[at]!
    if (quoted) {
      if (sign !== '"') {
        cell += sign
      } else if (text[at + 1] === '"') {
        cell += '"'
        at += 1
      } else {
        quoted = false
      }
    } else if (sign === '"') {
      quoted = true
    } else if (sign === ',') {
      row.push(cell)
      cell = ''
    } else if (sign === '\r' && text[at + 1] === '\n') {
      rows.push([...row, cell])
      ;[row, cell] = [[], '']
      at += 1
    } else {
      cell += sign
    }
  }
  expect(quoted).toBe(false)
  return rows
}

const cellOf = (value: unknown): string => {
  const [[cell, end] = [], ...more] = parseCsv(formatCsvRow([value, 'end']))
  expect([end, more]).toEqual(['end', []])
  return cell!
}

describe('a cell', () => {
  it('given any text, then a program reads it back, and no spreadsheet runs it', () => {
    const text = fc.string({
      unit: fc.constantFrom('=', '+', '-', '@', '\t', '\r', '\n', ' ', '"', "'", ',', ';', 'a', 'e', '1', '0', '\u200b', '＝', '💥'),
    })
    fc.assert(
      fc.property(text, (value) => {
        const cell = cellOf(value)
        expect(decodeCsvCell(cell)).toBe(value)
        // The only formula is one that gives a text.
        expect(cell.replace(/^="[^"=@|]*"$/, '').replace(/^[\s"\p{Cf}]+/u, '')).not.toMatch(/^[=+\-@]/)
      }),
      { numRuns: 2_000 },
    )
  })

  it.each(['=1+1', '@SUM(A1)', '+cmd', '-a', '\t=1', '\rx', '  =1', '" =1', "' =1", '\u200b=1', '|cmd', '\n1', '="0042"'])(
    'given %j, which a spreadsheet would run, then an apostrophe is put before it',
    (value) => {
      expect(cellOf(value)).toBe(`'${value}`)
    },
  )

  // LibreOffice 7.4 and Gnumeric 1.12 show each of them as it was; without the formula, at least one of them or Excel does not.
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
  ])('given %j, which a spreadsheet would misread, then it is a formula that gives this text', (value) => {
    expect(cellOf(value)).toBe(`="${value}"`)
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
  ])('given %j, then it stays as it is', (value) => {
    expect(cellOf(value)).toBe(value)
  })

  it.each([
    [42, '42'],
    [true, 'true'],
    [null, ''],
    [undefined, ''],
    [{ a: '=1' }, '{"a":"=1"}'],
  ])('given %j, which is no text, then it is %j', (value, cell) => {
    expect(cellOf(value)).toBe(cell)
  })
})
