import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { eventually } from '../../support/eventually.js'
import { readCodeBlock, startExternalProgram } from '../../support/documented-programs.js'
import { withRequiredPrograms } from '../../support/required-programs.js'
import { serve, type Program } from '../../support/program.js'

const auditTutorialPage = 'docs/tutorial/audit-a-room.md'
const firstStepsPage = 'docs/tutorial/first-steps.md'

/** Runs a page's commands in order in one shell, and prints the step number before each code block. */
const buildTutorialScript = async (file: string): Promise<string> => {
  const steps = (await readFile(file, 'utf8')).split(/^## /m).slice(1)
  const blocks = steps.flatMap((getStepOutput) =>
    [...getStepOutput.matchAll(/^```sh\n(.*?)^```$/gms)].map(([, code]) => `echo "== ${Number.parseInt(getStepOutput)}"\n${code}`),
  )
  return `set -eu\n${blocks.join('')}`
}

// Starts a SQLite ledger with its sandbox, as `npm start` does.
withRequiredPrograms(['bash', 'curl', 'jq', 'node'], 'the tutorials', () => {
  let directory: string
  let program: Program
  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'room-ledger-walk-'))
    program = serve(directory, { PORT: '0', RECONCILE_RATE: '0' })
    await program.waitForOutput(/\/stream\n/)
  })
  afterAll(async () => {
    program.kill('SIGTERM')
    await program.ended
    await rm(directory, { recursive: true, force: true })
  })

  const findInOutput = (pattern: RegExp) => pattern.exec(program.stdout())![1]!

  describe('the service, when the documented examples are run', () => {
    /** Runs one code block of a page against this service, with its API key, and returns the output. */
    const run = async (page: string, marker: string): Promise<string> => {
      const code = (await readCodeBlock(page, marker))
        .replace('http://127.0.0.1:3000', findInOutput(/Service\s+(http\S+)/))
        .replace('http://127.0.0.1:3001', findInOutput(/Sandbox\s+(http\S+)/))
        .replace(/^API_KEY=.*/m, '')
      const env = { API_KEY: findInOutput(/API key\s+(\S+)/), LEDGER_URL: findInOutput(/Service\s+(http\S+)/) }
      const shell = startExternalProgram('bash', ['-euc', code], { env })
      expect([await shell.ended, shell.output()]).toEqual([[0, null], expect.any(String)])
      return shell.output()
    }

    it('returns the room owners shown in the first tutorial', async () => {
      await run(firstStepsPage, '"drop":1')
      await run(firstStepsPage, "-d '{}'")
      const headers = { Authorization: `Bearer ${findInOutput(/API key\s+(\S+)/)}`, 'Content-Type': 'application/json' }
      const body = JSON.stringify({ roomId: 'my-room', seatTemplate: 'Karaoke', owner: 'anna', reason: 'first steps' })
      await fetch(`${findInOutput(/Service\s+(http\S+)/)}/v1/rooms`, { method: 'POST', headers, body })

      await run(firstStepsPage, 'transferOwner')
      await run(firstStepsPage, '"newOwner":"dora"')

      const owners = await eventually(
        () => run(firstStepsPage, '/history?include=operations'),
        (output) => output.includes('"to":"dora"'),
      )
      for (const owner of ['anna', 'ben', 'dora']) {
        expect(owners).toContain(`"to":"${owner}"`)
      }
    })

    it('returns the total broadcast time shown in the first tutorial', async () => {
      const seconds = /`("seconds":\d+)`/.exec(await readFile(firstStepsPage, 'utf8'))![1]!
      expect(await run(firstStepsPage, '/v1/broadcasts/summary')).toContain(seconds)
    })

    it("changes a room's owner and returns the owner trail shown in the README", async () => {
      expect(await run('README.md', '"newOwner"')).toContain('"status":"confirmed"')

      const trail = JSON.parse(await run('README.md', '/owners'))
      expect(trail).toMatchObject(JSON.parse(await readCodeBlock('README.md', '"items"')))
    })
  })

  it('the steps of the audit tutorial produce a proof and detect a forged record', async () => {
    // The tutorial must work even if the sandbox was left dropping callbacks.
    await fetch(`${findInOutput(/Sandbox\s+(http\S+)/)}/_sandbox/faults`, { method: 'PUT', body: '{"drop":1}' })
    await writeFile(join(directory, 'walk.sh'), await buildTutorialScript(auditTutorialPage))
    const tutorial = startExternalProgram('bash', ['walk.sh'], {
      cwd: directory,
      env: {
        // An auditor has the system's Node, not the project's.
        PATH: process.env['PATH']!.split(delimiter)
          .filter((path) => !path.includes('node_modules'))
          .join(delimiter),
        API_KEY: findInOutput(/API key\s+(\S+)/),
        LEDGER_URL: findInOutput(/Service\s+(http\S+)/),
        SANDBOX_URL: findInOutput(/Sandbox\s+(http\S+)/),
      },
    })
    const [code] = (await tutorial.ended) as [number]
    const output = tutorial.output()
    expect([code, code === 0 ? '' : output]).toEqual([0, ''])
    const getStepOutput = (number: number) =>
      output
        .split(/^== /m)
        .filter((section) => Number.parseInt(section) === number)
        .join('')
    expect(getStepOutput(1)).toMatch(/^confirmed$/m)
    expect(getStepOutput(2)).toMatch(/^verify\.mjs: OK$/m)
    expect(getStepOutput(4)).toMatch(/ was dora, who has owned it since /m)
    expect(getStepOutput(5)).toMatch(/^As known at .+ was ben, since /m)
    expect(getStepOutput(5)).toMatch(/"late-callback","delayMs":8\d\d\d/)
    expect(await readFile(join(directory, 'report.html'), 'utf8')).toMatch(/<bdi>dora<\/bdi>/)
    expect(getStepOutput(7)).toMatch(/first-day|checkpoint/)
    expect(getStepOutput(8)).toMatch(/^- Line \d+ \(event \S+\) was altered/m)
    expect(getStepOutput(8)).toMatch(/exit code 1/)
    expect(getStepOutput(9)).toMatch(/GET \/v1\/audit\/export/)
  })
})
