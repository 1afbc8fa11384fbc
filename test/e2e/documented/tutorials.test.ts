import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { eventually } from '../../support/eventually.js'
import { codeOf, startForeign } from '../../support/how-to.js'
import { needing } from '../../support/needing.js'
import { serve, type Program } from '../../support/program.js'

const walkPage = 'docs/tutorial/an-auditors-walk.md'
const stepsPage = 'docs/tutorial/first-steps.md'

/** Runs a page's commands in order in one shell, and prints the step number before each code block. */
const walkOf = async (file: string): Promise<string> => {
  const steps = (await readFile(file, 'utf8')).split(/^## /m).slice(1)
  const pieces = steps.flatMap((step) =>
    [...step.matchAll(/^```sh\n(.*?)^```$/gms)].map(([, code]) => `echo "== ${Number.parseInt(step)}"\n${code}`),
  )
  return `set -eu\n${pieces.join('')}`
}

// Starts a SQLite ledger with its sandbox, as `npm start` does.
needing(['bash', 'curl', 'jq', 'node'], 'the tutorials', () => {
  let folder: string
  let program: Program
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'room-ledger-walk-'))
    program = serve(folder, { PORT: '0', RECONCILE_RATE: '0' })
    await program.shows(/\/stream\n/)
  })
  afterAll(async () => {
    program.kill('SIGTERM')
    await program.ended
    await rm(folder, { recursive: true, force: true })
  })

  const found = (pattern: RegExp) => pattern.exec(program.stdout())![1]!

  describe('the service, when the documented examples are run', () => {
    /** Runs one code block of a page against this service, with its API key, and returns the output. */
    const run = async (page: string, part: string): Promise<string> => {
      const code = (await codeOf(page, part))
        .replace('http://127.0.0.1:3000', found(/Service\s+(http\S+)/))
        .replace('http://127.0.0.1:3001', found(/Sandbox\s+(http\S+)/))
        .replace(/^API_KEY=.*/m, '')
      const env = { API_KEY: found(/API key\s+(\S+)/), LEDGER_URL: found(/Service\s+(http\S+)/) }
      const shell = startForeign('bash', ['-euc', code], { env })
      expect([await shell.ended, shell.output()]).toEqual([[0, null], expect.any(String)])
      return shell.output()
    }

    it('returns the room owners shown in the first tutorial', async () => {
      await run(stepsPage, '"drop":1')
      await run(stepsPage, "-d '{}'")
      const headers = { Authorization: `Bearer ${found(/API key\s+(\S+)/)}`, 'Content-Type': 'application/json' }
      const body = JSON.stringify({ roomId: 'my-room', seatTemplate: 'Karaoke', owner: 'anna', reason: 'first steps' })
      await fetch(`${found(/Service\s+(http\S+)/)}/v1/rooms`, { method: 'POST', headers, body })

      await run(stepsPage, 'transferOwner')
      await run(stepsPage, '"newOwner":"dora"')

      const owners = await eventually(
        () => run(stepsPage, '/history?include=operations'),
        (said) => said.includes('"to":"dora"'),
      )
      for (const owner of ['anna', 'ben', 'dora']) {
        expect(owners).toContain(`"to":"${owner}"`)
      }
    })

    it('returns the total broadcast time shown in the first tutorial', async () => {
      const seconds = /`("seconds":\d+)`/.exec(await readFile(stepsPage, 'utf8'))![1]!
      expect(await run(stepsPage, '/v1/broadcasts/summary')).toContain(seconds)
    })

    it("changes a room's owner and returns the owner trail shown in the README", async () => {
      expect(await run('README.md', '"newOwner"')).toContain('"status":"confirmed"')

      const trail = JSON.parse(await run('README.md', '/owners'))
      expect(trail).toMatchObject(JSON.parse(await codeOf('README.md', '"items"')))
    })
  })

  it('the steps of the audit tutorial produce a proof and detect a forged record', async () => {
    // This works regardless of the state that earlier tests left the sandbox in.
    await fetch(`${found(/Sandbox\s+(http\S+)/)}/_sandbox/faults`, { method: 'PUT', body: '{"drop":1}' })
    await writeFile(join(folder, 'walk.sh'), await walkOf(walkPage))
    const walk = startForeign('bash', ['walk.sh'], {
      cwd: folder,
      env: {
        // An auditor has the system's Node, not the project's.
        PATH: process.env['PATH']!.split(delimiter)
          .filter((path) => !path.includes('node_modules'))
          .join(delimiter),
        API_KEY: found(/API key\s+(\S+)/),
        LEDGER_URL: found(/Service\s+(http\S+)/),
        SANDBOX_URL: found(/Sandbox\s+(http\S+)/),
      },
    })
    const [code] = (await walk.ended) as [number]
    const said = walk.output()
    expect([code, code === 0 ? '' : said]).toEqual([0, ''])
    const step = (number: number) =>
      said
        .split(/^== /m)
        .filter((piece) => Number.parseInt(piece) === number)
        .join('')
    expect(step(1)).toMatch(/^confirmed$/m)
    expect(step(2)).toMatch(/^verify\.mjs: OK$/m)
    expect(step(4)).toMatch(/ was dora, who has owned it since /m)
    expect(step(5)).toMatch(/^As known at .+ was ben, since /m)
    expect(step(5)).toMatch(/"late-callback","delayMs":8\d\d\d/)
    expect(await readFile(join(folder, 'report.html'), 'utf8')).toMatch(/<bdi>dora<\/bdi>/)
    expect(step(7)).toMatch(/first-day|checkpoint/)
    expect(step(8)).toMatch(/^- Line \d+ \(event \S+\) was altered/m)
    expect(step(8)).toMatch(/exit code 1/)
    expect(step(9)).toMatch(/GET \/v1\/audit\/export/)
  })
})
