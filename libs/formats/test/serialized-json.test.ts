import { expect, it } from 'vitest'
import { SerializedJson } from '../src/index.js'

it.each([1, 10_000])('serializes and parses back a value with %i non-ASCII characters', (length) => {
  const value = { name: '房'.repeat(length) }
  const json = new SerializedJson(value)
  expect(Buffer.from(json.text)).toEqual(Buffer.from(JSON.stringify(value)))
  expect(json.parse()).toEqual(value)
})
