import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { buildLoadCallback, createCallbackClient } from '../../support/vendors/vendor-load.js'
import { eventually } from '../../support/runner/eventually.js'
import { createApiCaller, buildTestSettings, writeKey } from '../../support/service/test-settings.js'
import { serve, waitForUrl, type Program } from '../../support/programs/program.js'

describe('a service that starts with damaged files', () => {
  let directory: string
  let secret: string
  const programs: Program[] = []
  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), 'room-ledger-damaged-'))
    secret = (await writeKey(directory)).secret
  })
  afterEach(async () => {
    for (const program of programs.splice(0)) {
      program.kill('SIGKILL')
      await program.ended
    }
    await rm(directory, { recursive: true, force: true })
  })

  const start = (): Program => {
    const program = serve(directory, {
      ...buildTestSettings(directory),
      EVENT_STORE_URL: `sqlite:${join(directory, 'room-ledger.db')}`,
    })
    programs.push(program)
    return program
  }
  /** @returns the ID of one room in the generated ledger */
  const createLedger = async (): Promise<string> => {
    const program = start()
    const vendor = createCallbackClient(await waitForUrl(program), 4)
    for (let n = 0; n < 20; n += 1) {
      await vendor.send(buildLoadCallback(4, n, 1_700_000_000_000).body)
    }
    await vendor.close()
    program.kill('SIGTERM')
    expect(await program.ended).toMatchObject({ code: 0 })
    return buildLoadCallback(4, 0, 1_700_000_000_000).roomId
  }
  /** Flips one bit in the middle of the most recently written data. */
  const flipBit = async (name: string): Promise<void> => {
    const file = join(directory, name)
    const bytes = await readFile(file)
    const offset = bytes.lastIndexOf('owner-')
    bytes[offset] = bytes[offset]! ^ 1
    await writeFile(file, bytes)
  }

  it('exits if the event store has a flipped bit, with an error that names the setting, the file, and the fix', async () => {
    await createLedger()
    await flipBit('room-ledger.db')
    const program = start()
    expect(await program.ended).toMatchObject({ code: 1 })
    expect(program.stderr()).toMatch(/^EVENT_STORE_URL: .*room-ledger\.db is damaged: .* is corrupt\. .*backup.*\n$/)
    expect(program.stdout()).toBe('')
  })

  it('reports corrupted read-model databases and rebuilds them from the event log', async () => {
    const roomId = await createLedger()
    for (const name of ['derived/directory.db', 'derived/audit.db']) {
      await flipBit(name)
    }
    const program = start()
    const url = await waitForUrl(program)
    expect(program.stdout()).toMatch(/directory\.db was modified after it was closed\. Rebuilding it from the event log/)
    expect(program.stdout()).toMatch(/audit\.db was modified after it was closed\. Rebuilding it from the event log/)
    await eventually(
      () => createApiCaller(secret)(`${url}/v1/rooms/${roomId}/history`, 'GET'),
      ({ body }) => body.items?.length === 5,
    )
    const { body } = await eventually(
      () => createApiCaller(secret)(`${url}/v1/rooms?sort=roomId`, 'GET'),
      (response) => response.body.items?.length === 4,
    )
    expect(body.items).toMatchObject(Array.from({ length: 4 }, () => ({ owner: 'owner-4' })))
  })
})
