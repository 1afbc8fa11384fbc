import { expect, it } from 'vitest'
import { normalizeForwardedFor } from '../src/http/request-checks.js'
import { isIpInRanges } from '../src/index.js'
import { parseIpRanges } from '../src/settings/addresses.js'

it.each([
  ['203.0.113.5', '203.0.113.5'],
  ['203.0.113.5:4711', '203.0.113.5'],
  ['"203.0.113.5:4711"', '203.0.113.5'],
  ['2001:db8::5', '2001:db8::5'],
  ['[2001:db8::5]', '2001:db8::5'],
  ['[2001:db8::5]:4711', '2001:db8::5'],
  ['"[2001:db8::5]:4711"', '2001:db8::5'],
  ['::ffff:203.0.113.5', '::ffff:203.0.113.5'],
  ['  203.0.113.5:1 ,\t"[2001:db8::5]:2",10.0.0.1', '203.0.113.5, 2001:db8::5, 10.0.0.1'],
  ['unknown, 203.0.113.5', 'unknown, 203.0.113.5'],
  ['"", , 203.0.113.5,', '203.0.113.5'],
  ['300.0.0.1, 203.0.113.5:x, [203.0.113.5, eve\u2028, 1.2.3.4:5:6', 'unknown, unknown, unknown, unknown, unknown'],
  ['', ''],
])('normalizes the X-Forwarded-For value %s to %s', (header, expected) => {
  expect(normalizeForwardedFor(header)).toBe(expected)
})

it('ignores the zone ID when matching an IPv6 address against a range', () => {
  expect(isIpInRanges(parseIpRanges(['fe80::/10'])!, 'fe80::1%eth0')).toBe(true)
})
