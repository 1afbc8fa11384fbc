import { readdirSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { replaceAndFreeLater } from '../../src/sqlite/replaced-file.js'
import { createDirectoryForTest } from './temporary-directory.js'

it.each([
  { bytes: 4_321, staysOpen: false },
  { bytes: 64_000_321, staysOpen: true },
])('keeps only a large replaced file open, and frees it later ($bytes bytes)', async ({ bytes, staysOpen }) => {
  const path = join(createDirectoryForTest(), 'store.db')
  writeFileSync(path, '')
  truncateSync(path, bytes)
  const isOpen = () => readdirSync('/dev/fd').some((fd) => statSync(`/dev/fd/${fd}`, { throwIfNoEntry: false })?.size === bytes)

  replaceAndFreeLater(path, () => rmSync(path))

  expect(isOpen()).toBe(staysOpen)
  await expect.poll(isOpen).toBe(false)
})
