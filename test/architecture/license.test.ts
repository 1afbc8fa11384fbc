import { readFile } from 'node:fs/promises'
import { describe, expect, it } from 'vitest'

describe('the license', () => {
  it('names the copyright holder instead of the template placeholder', async () => {
    const text = await readFile('LICENSE', 'utf8')
    expect(text).not.toMatch(/[{[](yyyy|name of copyright owner)[}\]]/)
    expect(text).toMatch(/^ *Copyright \d{4} \S/m)
  })
})
