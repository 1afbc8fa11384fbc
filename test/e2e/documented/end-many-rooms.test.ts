import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { readCodeBlock, startExternalProgram } from '../../support/programs/documented-programs.js'
import { withRequiredPrograms } from '../../support/runner/required-programs.js'
import { createWorld } from '../../support/service/world.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'

const page = 'docs/how-to/end-many-rooms.md'

withRequiredPrograms(['curl', 'jq'], 'the guide to ending many rooms', () => {
  it('leaves live only the room that was reopened, and those that it names as failed', { timeout: 300_000 }, async () => {
    const world = await createWorld()
    onTestFinished(() => world.close())
    const steps = createRoomSteps(world)
    const act = (action: string, roomId: string, roomName?: string) => steps.actAtVendor(action, roomId, { roomName, wait: true })
    const run = async (marker: string) => {
      const env = { PATH: process.env['PATH'], LEDGER_URL: world.url, API_KEY: world.secret }
      const shell = startExternalProgram('sh', ['-euc', await readCodeBlock(page, marker)], { cwd: world.directory, env })
      return { ended: await shell.ended, lines: shell.output().trim().split('\n') }
    }
    const scams = Array.from({ length: 20 }, (_, index) => `scam-${index}`)
    for (const roomId of scams) {
      await act('create', roomId, 'FREE coins')
    }
    await act('create', 'honest', 'Karaoke')
    await writeFile(join(world.directory, 'sweep.mjs'), await readCodeBlock(page, '// sweep.mjs'))
    expect(await run('page.json')).toEqual({ ended: [0, null], lines: [''] })
    await act('rename', 'scam-0', 'Nothing to see')
    await act('dissolve', 'scam-1')
    await act('create', 'scam-1', 'A new show')
    await steps.setFaults({ failWith: { code: 100001, probability: 0.2 }, commands: ['destroy_room'] })

    const { ended, lines } = await run('node sweep.mjs')

    expect(lines).toContain('scam-1\twas not live')
    const failed = lines.filter((line) => line.includes('FAILED')).map((line) => line.split('\t')[0])
    const live = await Array.fromAsync(['honest', ...scams], async (roomId) =>
      (await steps.getVendorRoom(roomId)).status === 'active' ? [roomId] : [],
    )
    expect(live.flat().toSorted()).toEqual(['honest', 'scam-1', ...failed].toSorted())
    expect([ended[0], lines.length]).toEqual([Number(failed.length > 0), 20])
    expect(failed.length).toBeLessThan(3)
  })
})
