import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { checkDataDirectory } from '../src/settings/file-checks.js'

it('reports an instance.json that the service cannot read, instead of treating it as missing', () => {
  const dataDir = fs.mkdtempSync(join(tmpdir(), 'room-ledger-data-'))
  onTestFinished(() => fs.rmSync(dataDir, { recursive: true }))
  fs.writeFileSync(join(dataDir, 'instance.json'), '{}')
  expect(checkDataDirectory(dataDir)).toBeUndefined()
  // Tests may run as root, whom no file mode denies access.
  const access = vi.spyOn(fs, 'accessSync').mockImplementation(() => {
    throw Object.assign(new Error(), { code: 'EACCES' })
  })
  syncBuiltinESMExports()
  onTestFinished(() => {
    access.mockRestore()
    syncBuiltinESMExports()
  })

  expect(checkDataDirectory(dataDir)).toMatch(/instance\.json cannot be read \(EACCES\).*Run ch/)
})
