import { globSync } from 'node:fs'
import { mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { readCodeBlock, startExternalProgram, writeNpx } from '../../support/programs/documented-programs.js'
import { findFreePort } from '../../support/runner/free-port.js'
import { programBuildDirectory } from '../../support/programs/program.js'
import { withRequiredPrograms } from '../../support/runner/required-programs.js'
import { createApiCaller } from '../../support/service/test-settings.js'

const guide = 'docs/how-to/go-to-production.md'

/** Runs commands as they are printed, except for the ports, in a directory where `npx` finds the program under test. */
const openShell = async () => {
  const directory = await mkdtemp(join(tmpdir(), 'room-ledger-production-'))
  onTestFinished(() => rm(directory, { recursive: true, force: true }))
  await writeNpx(directory, programBuildDirectory)
  const env = {
    PATH: `${directory}:${process.env['PATH']}`,
    PORT: String(await findFreePort()),
    SANDBOX_PORT: String(await findFreePort()),
  }
  const run = (command: string) => {
    const script = command.replace(':3000', `:${env.PORT}`).replace(':3001', `:${env.SANDBOX_PORT}`)
    const program = startExternalProgram('sh', ['-ec', script], { cwd: directory, env })
    onTestFinished(program.kill)
    return program
  }
  return { directory, run, url: `http://127.0.0.1:${env.PORT}` }
}

withRequiredPrograms(['curl'], 'the rehearsal in the production guide', () => {
  it('records a signed callback after the five commands of the rehearsal', async () => {
    const { run, url } = await openShell()
    const commands = (await readCodeBlock(guide, 'init --sandbox')).trim().split('\n')
    expect(commands).toHaveLength(5)
    // test/deploy/installed.test.ts covers the installation.
    const [, initCommand, sandboxCommand, serveCommand, connectCommand] = commands

    const init = run(initCommand)
    expect(await init.ended).toEqual([0, null])
    await expect.poll(run(sandboxCommand).output).toContain('listening at')
    await expect.poll(run(serveCommand).output).toContain('listening on')
    await expect.poll(run(connectCommand).output).toContain('Updated the vendor configuration')
    await run(await readCodeBlock(guide, '_sandbox/act')).ended

    const callApi = createApiCaller(/^[\da-f]{64}$/m.exec(init.output())![0])
    await expect.poll(() => callApi(`${url}/v1/rooms/live-1`, 'GET')).toMatchObject({ body: { owner: 'anna' } })
    const doctor = run('npx room-ledger doctor --callback')
    expect([await doctor.ended, doctor.output()]).toEqual([[0, null], expect.stringContaining('signatures are required')])
  })
})

it("creates an installation with the reference's example of init", async () => {
  const { directory, run } = await openShell()
  await writeFile(join(directory, 'vendor-key.txt'), '\uFEFFthe-vendor-key\r\n')

  expect(await run(`umask 002\n${await readCodeBlock('docs/reference/command-line.md', 'room-ledger init')}`).ended).toEqual([0, null])
  expect(await readFile(join(directory, '.env'), 'utf8')).toContain('\nLIVE_SECRET_KEY=the-vendor-key\n')
  expect((await stat(join(directory, 'operator.key'))).mode & 0o777).toBe(0o600)
})

it.each(['002', '077'])("installs a package that the service's user can read but not change, under umask %s", async (umask) => {
  const { directory, run } = await openShell()
  const rootCommands = 'npm() { mkdir package; }; useradd() { :; }; install() { :; }'

  await run(`umask ${umask}; ${rootCommands}\n${await readCodeBlock(guide, 'useradd')}`).ended

  expect((await stat(join(directory, 'package'))).mode & 0o777).toBe(0o755)
})

const deploymentGuides = ['go-to-production', 'run-with-compose', 'run-several-instances', 'run-a-trial', 'restore-a-ledger']

it.each(deploymentGuides)('%s copies only deployment files that exist', async (page) => {
  const paths = (await readFile(`docs/how-to/${page}.md`, 'utf8')).match(/(?<=room-ledger\/| )deploy\/\S+/g)!

  expect(paths.filter((path) => globSync(path).length === 0)).toEqual([])
})
