import { createPublicKey, type KeyObject } from 'node:crypto'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { registerSigningKey, formatCheckpoint, emptyRoot, createKeyFile, openCheckpointStream, signNote, createNoteVerifier } from '#audit'
import { createNonRoomEvent, type EventStore } from '#store'
import { openSqliteEventStore } from '#store/sqlite'
import { checkSigning } from '../src/doctor/check-signing.js'
import { closedAddress } from '../../../test/support/faults/unreachable.js'
import { withRawView } from '../../../test/support/fixtures/raw-view.js'

const origin = 'ledger.test/1'
const now = () => '2026-01-01T00:00:00.000Z'
let directory: string
let store: EventStore
beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'room-ledger-signing-'))
  store = withRawView(await openSqliteEventStore(join(directory, 'ledger.db')))
})
afterEach(async () => {
  await store.close()
  rmSync(directory, { recursive: true, force: true })
})

const check = (signingKeyFile: string, checkpointSink?: string, ledgerOrigin = origin) =>
  checkSigning({ ledgerOrigin, audit: { signingKeyFile, checkpointSink, checkpointIntervalMs: 1000 } }, store)
const registerNewKey = async (): Promise<{ file: string; key: KeyObject }> => {
  const file = join(directory, 'key.pem')
  const key = createKeyFile(file)
  await registerSigningKey({ store, verifier: createNoteVerifier(origin, createPublicKey(key)), statements: undefined, now })
  return { file, key }
}
const signCheckpoint = (key: KeyObject, size: number): string =>
  signNote(formatCheckpoint({ origin, size, root: emptyRoot }), { name: origin, privateKey: key })

describe("the doctor's signing check", () => {
  it('returns no findings when the ledger has no signing key yet', async () => {
    expect(await check(join(directory, 'none.pem'))).toEqual([])
  })

  it.each([true, false])('shows its progress only on a terminal (%s)', async (isTTY) => {
    await store.append('room-a', [createNonRoomEvent('RoomCreated', {}, now())], 'any')
    const output = Object.assign(new PassThrough(), { isTTY })
    using _stderr = vi.spyOn(process, 'stderr', 'get').mockReturnValue(output)

    await check(join(directory, 'none.pem'))

    expect(/Checking audit log +1 events/.test(output.read(output.readableLength))).toBe(isTTY)
  })

  it("passes with the ledger's own key, and fails for a wrong key, a missing key, or a wrong origin", async () => {
    const { file } = await registerNewKey()
    createKeyFile(join(directory, 'other.pem'))
    expect(await check(file)).toMatchObject([{ verdict: 'ok' }])
    expect(await check(join(directory, 'other.pem'))).toMatchObject([
      { verdict: 'fix', message: expect.stringMatching(/AUDIT_SIGNING_KEY_FILE.*statement/) },
    ])
    expect(await check(join(directory, 'none.pem'))).toMatchObject([
      { verdict: 'fix', message: expect.stringMatching(/does not exist.*restore that key/) },
    ])
    expect(await check(file, undefined, 'other.test')).toMatchObject([{ verdict: 'fix', message: expect.stringMatching(/LEDGER_ORIGIN/) }])
  })

  it('fails if external checkpoint storage is missing, unreachable, ahead of the event store, or used by another ledger', async () => {
    const { file, key } = await registerNewKey()
    const sink = join(directory, 'sink')
    const checkSink = async () => (await check(file, sink))[1]
    expect(await checkSink()).toMatchObject({ verdict: 'ok', message: expect.stringMatching(/no checkpoint yet/) })
    await openCheckpointStream(store).add({ size: 3, root: emptyRoot, note: signCheckpoint(key, 3), createdAt: now(), revision: 0 }, 'id')
    expect(await checkSink()).toMatchObject({ verdict: 'fix', message: expect.stringMatching(/the directory .* does not exist/) })
    mkdirSync(sink)
    writeFileSync(join(sink, 'latest.txt'), signCheckpoint(key, 2))
    expect(await checkSink()).toMatchObject({
      verdict: 'ok',
      message: expect.stringMatching(/covers 2 events, and the latest checkpoint in the store covers 3/),
    })
    writeFileSync(join(sink, 'latest.txt'), signCheckpoint(key, 4))
    expect(await checkSink()).toMatchObject({ verdict: 'fix', message: expect.stringMatching(/restored backup/) })
    writeFileSync(join(sink, 'latest.txt'), signCheckpoint(createKeyFile(join(directory, 'foreign.pem')), 1))
    expect(await checkSink()).toMatchObject({ verdict: 'fix', message: expect.stringMatching(/from another ledger/) })
    writeFileSync(join(sink, 'checkpoint-2.1.txt'), signCheckpoint(key, 2))
    expect(await checkSink()).toMatchObject({ verdict: 'fix', message: expect.stringMatching(/restore 1, which the log does not record/) })
    expect((await check(file, `https://${closedAddress}/x`))[1]).toMatchObject({
      verdict: 'fix',
      message: expect.stringMatching(/did not respond/),
    })
  })
})
