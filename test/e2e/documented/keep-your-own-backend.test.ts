import { expect, it } from 'vitest'
import { readCodeBlock, startExternalProgram } from '../../support/programs/documented-programs.js'
import { withRequiredPrograms } from '../../support/runner/required-programs.js'
import { startReceiver } from '../../support/servers/receiver.js'
import { createWorld, eventually } from '../../support/service/world.js'

const page = 'docs/how-to/keep-your-own-backend.md'

withRequiredPrograms(['curl'], 'the commands in the backend guide', () => {
  it('the guide has working commands for viewing and skipping a forwarded callback that the backend rejects', async () => {
    const backend = await startReceiver(() => 403)
    const [, setting] = (await readCodeBlock(page, 'LIVE_CALLBACK_FORWARD_URL')).match(/^(\w+)=/)!
    const world = await createWorld({ [setting!]: backend.url })
    const run = async (command: string, env: Record<string, string> = {}) => {
      const program = startExternalProgram('sh', ['-c', command], { env: { LEDGER_URL: world.url, API_KEY: world.secret, ...env } })
      await program.ended
      return JSON.parse(program.output()).items[0]
    }
    const showCommand = (await readCodeBlock(page, '/v1/forwards"')).trim()
    await world.callback({ CallbackCommand: 'Live.CallbackAfterDestroyRoom', RoomId: 'refused', EventTime: Date.now() }).expect(200)
    const { name, waiting } = await eventually(
      () => run(showCommand),
      (forward) => forward.waiting.length > 0,
    )
    expect(waiting).toMatchObject([{ next: '0@room-refused', answer: '403' }])
    expect(await run(await readCodeBlock(page, '/skip'), { NAME: name, NEXT: waiting[0].next })).toMatchObject({ next: null, waiting: [] })
    await world.close()
    await backend.close()
  })
})
