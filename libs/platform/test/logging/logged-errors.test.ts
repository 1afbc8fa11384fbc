import { expect, it } from 'vitest'
import { createTestLogger, type LogEntry } from '../../../../test/support/service/test-logger.js'

const logError = (err: unknown): LogEntry => {
  const entries: LogEntry[] = []
  createTestLogger((entry) => entries.push(entry)).error({ err }, 'Failed')
  return entries[0]!
}

it.each([
  ['a connection string', new Error('Cannot parse "esdb+discover://admin:hun/ter2@hunter:2113?tls=true"')],
  ['credentials in a URL', new Error('Cannot fetch https://admin:hunter@2@example.com/path')],
  ['the message of a cause', new Error('Unavailable', { cause: new Error('Bad password\n    at hunter2') })],
  ['an attached request', Object.assign(new Error('Rejected'), { request: { body: 'hunter2' } })],
])('keeps %s out of a logged error', (_, error) => {
  const entry = logError(error)
  expect(JSON.stringify(entry)).not.toMatch(/hunter|admin/)
  expect(entry.err?.stack).toContain('logged-errors.test.ts')
})

it("logs the type and code of an error's cause", () => {
  const cause = Object.assign(new TypeError('Refused'), { code: 'ECONNREFUSED' })
  expect(logError(new Error('fetch failed', { cause })).err).toMatchObject({ cause: { type: 'TypeError', code: 'ECONNREFUSED' } })
})
