import { execFile } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { promisify } from 'node:util'
import { expect, it, onTestFinished } from 'vitest'

const testFile = `
  import { withRequiredPrograms } from ${JSON.stringify(resolve('test/support/runner/required-programs.ts'))}
  it('needs nothing', () => {})
  withRequiredPrograms(['no-such-program'], 'the proxy', () => it.each([1, 2])('forwards request %i', () => {}))`

const runWithMissingProgram = async (env: object) => {
  const directory = mkdtempSync(join(tmpdir(), 'room-ledger-reporter-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  writeFileSync(join(directory, 'proxy.test.mjs'), testFile)
  const args = [
    resolve('node_modules/vitest/vitest.mjs'),
    'run',
    '--globals',
    '--reporter',
    resolve('test/support/runner/summary-reporter.ts'),
  ]
  const { code = 0, stdout } = await promisify(execFile)(process.execPath, args, { cwd: directory, env }).catch((error) => error)
  return { code, lines: stdout.trim().split('\n') }
}

const notice = 'NOT RUN (2): proxy.test.mjs > the proxy (needs no-such-program)'

it('names the tests whose program is missing, and counts them in the closing line', async () => {
  expect(await runWithMissingProgram({})).toEqual({ code: 0, lines: [notice, '1 passed, 0 failed, 2 skipped'] })
})

it('fails in CI if a program is missing', async () => {
  expect(await runWithMissingProgram({ CI: 'true' })).toEqual({ code: 1, lines: [notice, '1 passed, 1 failed, 2 skipped'] })
})
