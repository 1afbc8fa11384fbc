import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { codeOf, startForeign } from '../../support/how-to.js'
import { needing } from '../../support/needing.js'
import { createWorld, type World } from '../../support/world.js'

const page = 'docs/reference/anomalies.md'

needing(['curl', 'jq'], 'the lines of the page on anomalies', () => {
  describe('the anomalies reference', () => {
    let world: World
    let folder: string
    beforeAll(async () => {
      world = await createWorld()
      folder = await mkdtemp(join(tmpdir(), 'room-ledger-anomalies-'))
      await writeFile(join(folder, 'anomalies.sh'), await codeOf(page, 'anomalies.ndjson'))
      const told = (name: string, ms: number) => ({
        CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo',
        RoomInfo: { RoomId: 'how-to-odd', RoomName: name },
        Operator_Account: name,
        EventTime: Date.now() - 300_000 + ms,
      })
      for (const [i, name] of ['anna', 'ben', 'carla'].entries()) {
        await world.callback(told(name, i)).expect(200)
      }
    })
    afterAll(async () => {
      await world.close()
      await rm(folder, { recursive: true, force: true })
    })
    const run = async (args: readonly string[]): Promise<string> => {
      const program = startForeign('sh', args, { cwd: folder, env: { LEDGER_URL: world.url, API_KEY: world.secret } })
      expect([await program.ended, program.output()]).toEqual([[0, null], expect.any(String)])
      return program.output()
    }
    const found = async () =>
      (await readFile(join(folder, 'anomalies.ndjson'), 'utf8'))
        .split('\n')
        .filter((line) => line.includes('"how-to-odd"'))
        .map((line) => JSON.parse(line))

    it('has a script that saves and counts all anomalies', async () => {
      const said = await run(['anomalies.sh'])
      expect(said).toMatch(/\d+ late-callback\n/)
      expect((await found()).map(({ kind }) => kind).toSorted()).toEqual([
        'late-callback',
        'late-callback',
        'late-callback',
        'operator-new-to-room',
        'operator-new-to-room',
      ])
    })

    it('provides an example script that combines two filters correctly', async () => {
      await run(['anomalies.sh', 'kind=late-callback,operator-new-to-room', 'lateMs=3600000'])
      expect((await found()).map(({ kind }) => kind)).toEqual(['operator-new-to-room', 'operator-new-to-room'])
    })

    it('has a command that shows the event of an anomaly', async () => {
      await run(['anomalies.sh', 'kind=operator-new-to-room'])
      const [{ eventIds }] = await found()
      const lines = (await codeOf(page, 'history?')).replace(/^room=.*$/m, `room=how-to-odd event=${eventIds[0]}`)
      expect(JSON.parse(await run(['-c', lines]))).toMatchObject({ eventId: eventIds[0], actor: { id: 'carla' } })
    })

    it("has a command that reads the access log, where the command's previous request is listed first", async () => {
      const lines = await codeOf('docs/reference/audit-http.md', 'access-log')
      await run(['-c', lines])
      const [first] = (await run(['-c', lines])).split('\n')
      expect(first).toMatch(/^\S+Z\tall\t-\tGET \/v1\/audit\/access-log\t\{"limit":"500"\}$/)
    })
  })
})
