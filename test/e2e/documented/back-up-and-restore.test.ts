import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createSandbox, type Sandbox } from '../../support/sandbox.js'
import { startDouble } from '../../double/index.js'
import { eventually } from '../../support/eventually.js'
import { codeOf, startForeign, writeNpx } from '../../support/how-to.js'
import { needing } from '../../support/needing.js'
import { built, serve, urlOf, type Program } from '../../support/program.js'
import { adminAccount, callWith, sdkAppId, secretKey, settingsFor, writeKey, type Caller } from '../../support/settings-for.js'

const page = 'docs/how-to/back-up-and-restore.md'

needing(['sqlite3'], 'the drill of the page on backups', () => {
  describe('the backup guide', () => {
    let folder: string
    let sandbox: Sandbox
    let program: Program
    let call: Caller
    beforeAll(async () => {
      folder = await mkdtemp(join(tmpdir(), 'room-ledger-drill-'))
      sandbox = createSandbox({ sdkAppId, secretKey, adminAccounts: [adminAccount] })
      call = callWith((await writeKey(folder)).secret)
      const { DATA_DIR: _, AUDIT_SIGNING_KEY_FILE: __, ...settings } = settingsFor(folder, await sandbox.listen(0))
      const lines = Object.entries(settings).map(([name, value]) => `${name}=${value}\n`)
      await writeFile(join(folder, '.env'), lines.join(''))
      await writeNpx(folder, built)
    })
    afterAll(async () => {
      program.kill('SIGKILL')
      await sandbox.close()
      await rm(folder, { recursive: true, force: true })
    })
    const run = async (code: string): Promise<string> => {
      const shell = startForeign('sh', ['-euc', code], { cwd: folder, env: { PATH: `${folder}:${process.env['PATH']}` } })
      expect([await shell.ended, shell.output()]).toEqual([[0, null], expect.any(String)])
      return shell.output()
    }
    const start = async (): Promise<string> => {
      program = serve(folder, {})
      return urlOf(program)
    }
    const open = (url: string, roomId: string) => call(`${url}/v1/rooms`, 'POST', { roomId, seatTemplate: 'Karaoke', owner: 'anna' })

    it('restores a lost ledger from its backup and recovers later changes from the vendor', async () => {
      const url = await start()
      expect((await open(url, 'before')).status).toBe(202)
      const said = await run(`${await codeOf(page, 'VACUUM INTO')}${await codeOf(page, 'doctor')}`)
      expect(said).toMatch(/^ok {4}store .*backup\/\S+ is accessible and writable; its last position is \d+$/m)
      expect(said).toMatch(/^ok {4}signing /m)
      expect((await open(url, 'after')).status).toBe(202)
      program.kill('SIGKILL')
      await program.ended

      const [backup] = await readdir(join(folder, 'backup'))
      await run(`from=backup/${backup}\n${await codeOf(page, 'data-lost')}`)
      const again = await start()
      await eventually(
        async () => (await call(`${again}/health/ready`, 'GET')).body,
        ({ status, info }) => status === 'ok' && info.audit.signing === 'ok',
      )
      expect((await call(`${again}/v1/rooms/before/reconcile`, 'POST')).status).toBe(200)
      expect((await call(`${again}/v1/rooms/before`, 'GET')).body).toMatchObject({ owner: 'anna' })
      expect((await call(`${again}/v1/rooms/after`, 'GET')).status).toBe(404)
      expect((await call(`${again}/v1/rooms/after/reconcile`, 'POST')).status).toBe(200)
      expect((await call(`${again}/v1/rooms/after`, 'GET')).body).toMatchObject({ owner: 'anna' })
    })

    it('copies the events of an EventStoreDB ledger into a file and verifies them', async () => {
      program.kill('SIGTERM')
      await program.ended
      const server = await startDouble()
      const backUp = (await codeOf(page, 'migrate --from')).replace(/esdb:[^']*/, server.url)
      const [, from, to] = /--from (\S+) --to (\S+)/.exec(backUp)!
      await run(`npx room-ledger migrate --from sqlite:data/room-ledger.db --to ${from}`)
      expect(await run(backUp)).toContain('Verified')
      expect(await run(backUp)).toMatch(/^0 events copied/m)
      expect(to).toBe('sqlite:backup/room-ledger.db')
      await server.close()
    })
  })
})
