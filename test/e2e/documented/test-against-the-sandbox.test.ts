import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { readCodeBlock, startExternalProgram } from '../../support/programs/documented-programs.js'
import { programBuildDirectory } from '../../support/programs/program.js'
import { findFreePort } from '../../support/runner/free-port.js'
import { withRequiredPrograms } from '../../support/runner/required-programs.js'

const page = 'docs/how-to/test-against-the-sandbox.md'

withRequiredPrograms(['curl'], 'the guide to testing against the sandbox', () => {
  it('starts a ledger, passes its test, and stops the ledger', async () => {
    const cwd = await mkdtemp(join(tmpdir(), 'room-ledger-ci-'))
    onTestFinished(() => rm(cwd, { recursive: true, force: true }))
    await mkdir(join(cwd, 'node_modules/.bin'), { recursive: true })
    const command = `#!/bin/sh\nexec node ${programBuildDirectory}/dist/apps/cli/src/main.js "$@"\n`
    await writeFile(join(cwd, 'node_modules/.bin/room-ledger'), command, { mode: 0o755 })
    await writeFile(join(cwd, 'pay.test.mjs'), await readCodeBlock(page, '// pay.test.mjs'))
    const step = (await readCodeBlock(page, 'trap'))
      .replace('3000', String(await findFreePort()))
      .replace('3001', String(await findFreePort()))

    const shell = startExternalProgram('sh', ['-euc', step], { cwd, env: { PATH: process.env['PATH'], TMPDIR: cwd } })

    expect([await shell.ended, shell.output()]).toEqual([[0, null], expect.stringContaining('pass 1')])
  })
})
