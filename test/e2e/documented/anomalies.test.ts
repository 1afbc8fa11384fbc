import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parse } from 'csv-parse/sync'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { readCodeBlock, startExternalProgram } from '../../support/programs/documented-programs.js'
import { withRequiredPrograms } from '../../support/runner/required-programs.js'
import { createWorld, type World } from '../../support/service/world.js'

const page = 'docs/reference/anomalies.md'

withRequiredPrograms(['curl', 'jq'], 'the commands in the anomalies guide', () => {
  describe('the anomalies reference', () => {
    let world: World
    let directory: string
    beforeAll(async () => {
      world = await createWorld()
      directory = await mkdtemp(join(tmpdir(), 'room-ledger-anomalies-'))
      const buildRenameCallback = (name: string, ms: number) => ({
        CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo',
        RoomInfo: { RoomId: 'how-to-odd', RoomName: name },
        Operator_Account: name,
        EventTime: Date.now() - 300_000 + ms,
      })
      for (const [i, name] of ['anna', 'ben', 'carla'].entries()) {
        await world.callback(buildRenameCallback(name, i)).expect(200)
      }
    })
    afterAll(async () => {
      await world.close()
      await rm(directory, { recursive: true, force: true })
    })
    const run = async (args: readonly string[]): Promise<string> => {
      const program = startExternalProgram('sh', args, { cwd: directory, env: { LEDGER_URL: world.url, API_KEY: world.secret } })
      expect([await program.ended, program.output()]).toEqual([[0, null], expect.any(String)])
      return program.output()
    }

    it('has a request that saves all anomalies', async () => {
      await run(['-euc', await readCodeBlock(page, 'anomalies.csv')])
      const rows = parse(await readFile(join(directory, 'anomalies.csv')), { columns: true })
      expect(rows.filter(({ roomId }) => roomId === 'how-to-odd')).toHaveLength(5)
    })

    it('has a command that shows the event of an anomaly', async () => {
      const { body } = await world.api('get', '/v1/audit/anomalies?roomId=how-to-odd&kind=operator-new-to-room').expect(200)
      const [{ eventIds }] = body.items
      const script = (await readCodeBlock(page, 'history?')).replace(/^room=.*$/m, `room=how-to-odd event=${eventIds[0]}`)
      expect(JSON.parse(await run(['-c', script]))).toMatchObject({ eventId: eventIds[0], actor: { id: 'carla' } })
    })

    it("has a command that reads the access log, where the command's previous request is listed first", async () => {
      const script = await readCodeBlock('docs/reference/audit-http.md', 'access-log')
      await run(['-c', script])
      const [first] = (await run(['-c', script])).split('\n')
      expect(first).toMatch(/^\S+Z\tall\t-\tGET \/v1\/audit\/access-log\t\{"limit":"500"\}$/)
    })
  })
})
