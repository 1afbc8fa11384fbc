import { readFile } from 'node:fs/promises'
import { parse } from 'csv-parse/sync'
import { expect, it } from 'vitest'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { openConsoleAs, setUpBrowserAndService } from './console.js'
import { download } from './download.js'

withRequiredPrograms(['chromium'], 'the file of rooms', () => {
  const setup = setUpBrowserAndService({ RECONCILE_RATE: '0', CONFIRMATION_TIMEOUT_MS: '600000' })

  it('has the warnings and the pending commands that the list shows', async () => {
    const steps = createRoomSteps(setup.world)
    await steps.prepare('change-owner', 'plain')
    await steps.prepare('change-owner', 'doubted')
    const transfer = { CallbackCommand: 'Live.CallbackAfterChangeOwner', OriginalOwner_Account: 'ben', CurrentOwner_Account: 'carla' }
    await setup.world.callback({ ...transfer, RoomId: 'doubted', EventTime: Date.now() }).expect(200)
    await steps.setFaults({ drop: 1 })
    await steps.update('doubted', { roomName: 'Second' }).expect(202)
    const page = await openConsoleAs('analyst', setup, '/rooms?sort=roomId')
    await page.getByText('Owner gap').waitFor()

    const file = await readFile(await download(page.getByRole('button', { name: 'Download CSV' })))

    expect(parse(file, { columns: true, bom: true })).toMatchObject([
      { roomId: 'doubted', flags: expect.stringContaining('gap'), pendingOperations: '1' },
      { roomId: 'plain', flags: '', pendingOperations: '0' },
    ])
  })
})
