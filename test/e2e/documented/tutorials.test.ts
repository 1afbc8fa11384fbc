import { execFileSync } from 'node:child_process'
import { hash } from 'node:crypto'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createLedgerClient } from '../../../libs/client/src/index.js'
import { eventually } from '../../support/runner/eventually.js'
import { readCodeBlock, startExternalProgram } from '../../support/programs/documented-programs.js'
import { withRequiredPrograms } from '../../support/runner/required-programs.js'
import { serve, type Program } from '../../support/programs/program.js'

const verifyPage = 'docs/how-to/verify-an-export.md'
const firstStepsPage = 'docs/tutorial/first-steps.md'

// Starts a SQLite ledger with its sandbox, as `npm start` does.
withRequiredPrograms(['bash', 'curl', 'node'], 'the tutorials', () => {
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

  it('has the takedown and the moderated title that the audit tutorial describes', async () => {
    const ledger = createLedgerClient({ url: findInOutput(/Service\s+(http\S+)/), apiKey: findInOutput(/API key\s+(\S+)/) })
    const { items } = await ledger.listAuditOperations({ onBehalfOf: 'moderator-mia', include: 'room' })

    const moderated = { roomId: 'lucky-draw', owner: 'prize_king', status: 'confirmed', reason: expect.stringMatching(/^Ticket/) }
    expect(items).toMatchObject([
      { ...moderated, kind: 'destroy-room', roomName: 'Lucky draw' },
      { ...moderated, kind: 'update-room', roomName: 'Send a gift, win a phone', parameters: { roomName: 'Lucky draw' } },
    ])
    expect((await ledger.listAuditBroadcasts({ owner: 'prize_king', ending: 'command,other' })).items).toMatchObject([
      { roomId: 'lucky-draw', ending: { requestedBy: { onBehalfOf: 'moderator-mia' }, reason: moderated.reason } },
    ])
  })

  it("the auditor's commands verify the record against an earlier checkpoint, and detect a forged one", async () => {
    const env = {
      // An auditor has none of the project's programs.
      PATH: process.env['PATH']!.split(delimiter)
        .filter((path) => !path.includes('node_modules'))
        .join(delimiter),
      API_KEY: findInOutput(/API key\s+(\S+)/),
      LEDGER_URL: findInOutput(/Service\s+(http\S+)/),
    }
    const run = async (script: string) => {
      const shell = startExternalProgram('bash', ['-euc', script], { cwd: directory, env })
      const [code] = (await shell.ended) as [number]
      return { code, output: shell.output() }
    }
    const [download, verify] = (await readCodeBlock(verifyPage, '-o record.ndjson')).split('\n')
    const record = join(directory, 'record.ndjson')

    expect(await run(`${await readCodeBlock(verifyPage, '-o ledger.vkey')}${download}`)).toEqual({ code: 0, output: '' })
    const checkpoints = await fetch(`${env.LEDGER_URL}/v1/audit/checkpoints`, { headers: { Authorization: `Bearer ${env.API_KEY}` } })
    expect(hash('sha256', await readFile(join(directory, 'verify.mjs')))).toBe((await checkpoints.json()).verifier.sha256)
    expect(await run(verify)).toEqual({ code: 0, output: expect.stringMatching(/^Verified[^]*checkpoint/) })

    await writeFile(record, (await readFile(record, 'utf8')).replace('"to":"carla"', '"to":"anna"'))
    expect(await run(verify)).toEqual({ code: 1, output: expect.stringMatching(/^- Line \d+ \(event \S+\) was altered/m) })
  })

  it('shows the erasure that the audit tutorial describes, after anna is erased from the demo', async () => {
    const ledger = { url: findInOutput(/Service\s+(http\S+)/), apiKey: findInOutput(/API key\s+(\S+)/) }
    const get = (path: string) => fetch(ledger.url + path, { headers: { Authorization: `Bearer ${ledger.apiKey}` } })
    const [earlier, current] = ['last-audit.zip', 'evidence.zip'].map((name) => join(directory, name))
    await writeFile(earlier, await (await get('/v1/audit/evidence')).bytes())

    await createLedgerClient(ledger).eraseAccount({ account: 'anna', reason: 'Request 17', mentions: 'replace' })
    await writeFile(current, await (await get('/v1/audit/evidence')).bytes())

    const args = ['libs/audit/verify.mjs', current, '--earlier', earlier, '--all-owner-changes']
    const report = execFileSync(process.execPath, args, { encoding: 'utf8' })
    expect(report).toMatch(
      /^Verified.*changes to review[^]*erased:1 replaced anna, which changed \d+ events\.\n[^]*morning-show +erased:1 +ben/,
    )
  })
})
