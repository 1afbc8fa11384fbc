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

  it.each([
    'Authorization: Bearer ',
    'authorization:',
    'X-Api-Key: ',
    'Authorization: Basic ${PAIR}',
    'X-Token: %RECEIVER_TOKEN%',
    'Authorization: Bearer $RECEIVER_TOKEN',
  ])('rejects %j, whose credential is missing', (line) => {
    expect(parseHeaderLines(line)).toEqual({ problem: 'no-credential', line: 1, name: line.split(':')[0] })
  })

  it.each([
    ['Authorization', 'opaque'],
    ['Authorization', 'Bearer $2a$10$x'],
    ['X-Key', '%41b%'],
    ['X-Scheme', 'Bearer'],
    ['X-Token-Type', 'Bearer'],
    ['X-Auth-Method', 'token'],
    ['X-Empty', ''],
  ])('keeps %s: %s as typed', (name, value) => {
    expect(parseHeaderLines(`${name}: ${value}`)).toEqual({ headers: { [name]: value } })
  })

  it('rejects a repeated name in any case', () => {
    expect(parseHeaderLines('X-Key: 1\nx-key: 2')).toEqual({ problem: 'repeated', line: 2, name: 'x-key' })
  })
})
