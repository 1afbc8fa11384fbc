import { describe, expect, it } from 'vitest'
import { parseHeaderLines } from '#formats'

describe('parseHeaderLines', () => {
  it.each([
    'Authorization: Bearer a:b\nX-Key: "quoted"',
    '# For the gateway\r\n\r\n  Authorization :Bearer a:b \r\nX-Key:\t"quoted"\r\n\r\n',
    'Authorization：Bearer a:b\rX-Key:\u00A0"quoted"',
    `"Authorization: Bearer a:b" \r\n'X-Key: "quoted"'`,
  ])('reads %j', (text) => {
    expect(parseHeaderLines(text)).toEqual({ headers: { Authorization: 'Bearer a:b', 'X-Key': '"quoted"' } })
  })

  it.each(['', '\r\n', '# Nothing\n'])('reads %j as no headers', (text) => {
    expect(parseHeaderLines(text)).toEqual({ headers: {} })
  })

  it.each(['secret', 'X-Key=secret', ': secret', '{"X-Key": "secret"}'])('rejects the line %j by its number', (line) => {
    expect(parseHeaderLines(`A: 1\n\n${line}`)).toEqual({ problem: 'not-a-header', line: 3 })
  })

  it('rejects a repeated name in any case', () => {
    expect(parseHeaderLines('X-Key: 1\nx-key: 2')).toEqual({ problem: 'repeated', line: 2, name: 'x-key' })
  })
})
