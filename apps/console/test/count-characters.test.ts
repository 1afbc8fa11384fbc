import { length } from 'class-validator'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { countCharacters } from '../src/components/count-characters.js'

it("counts characters as the service's validator does", async () => {
  const unit = fc.constantFrom('a', '\n', '长', '😀', '❤', '\uFE0F', '\uFE0E', '\u200D', '\u0301', '\uD83D', '\uDE00')
  await fc.assert(
    fc.property(fc.string({ unit }), (text) => {
      const count = countCharacters(text)
      expect(length(text, count, count)).toBe(true)
    }),
  )
})
