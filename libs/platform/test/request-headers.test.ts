import { describe, expect, it } from 'vitest'
import { matchesIfNoneMatch, parseEntityTags, parsePreferHeader } from '../src/index.js'

describe('the entity tag parser', () => {
  it.each<[string, ReturnType<typeof parseEntityTags>]>([
    ['*', '*'],
    ['"4"', ['4']],
    [' W/"4.p1" , "a,b",, "" ', ['4.p1', 'a,b', '']],
    ['"4-gzip","4--gzip" , W/"4.p1-br", "4-other", "gzip"', ['4', '4', '4.p1', '4-other', 'gzip']],
    ['', undefined],
    [',', undefined],
    ['4', undefined],
    ['w/"4"', undefined],
    ['"4" "5"', undefined],
    ['"4', undefined],
    ['*, "4"', undefined],
  ])('parses %s as %j', (header, tags) => {
    expect(parseEntityTags(header)).toEqual(tags)
  })

  it('uses weak comparison for If-None-Match, and never matches a malformed header', () => {
    expect(['*', 'W/"4"', '"3", "4"', '"4-gzip"'].map((header) => matchesIfNoneMatch(header, '"4"'))).toEqual([true, true, true, true])
    expect(['4', '"44"', '"3,4"'].map((header) => matchesIfNoneMatch(header, '"4"'))).toEqual([false, false, false])
  })
})

describe('the Prefer header parser', () => {
  it.each<[string | undefined, Record<string, string>]>([
    [undefined, {}],
    ['Respond-Async, WAIT="10"; a=b', { 'respond-async': '', wait: '10' }],
    ['wait = 5, wait=6', { wait: '5' }],
    ['x="a, wait=1", wait=2', { x: 'a, wait=1', wait: '2' }],
    [', ;, =, "', {}],
  ])('parses %s as %j', (header, preferences) => {
    expect(Object.fromEntries(parsePreferHeader(header))).toEqual(preferences)
  })
})
