import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { readVisibleEventAt, StoreUnavailableError, StreamAccessDeniedError } from '#store'
import { validateProjection } from '#store/projections'
import type { Double } from '../../../../../test/double/index.js'
import { startSecuredDouble } from '../../../../../test/support/servers/secured-server.js'
import { openEventStoreDb, type EsdbEventStoreOptions } from '../../../src/eventstoredb/index.js'
import { appendOk, collect, numberedEvent } from '../../support/store-fixture.js'
import { createCountingProjection } from '../projections/workbench.js'

const open = async (double: Double, options: Partial<EsdbEventStoreOptions> = {}) => {
  const opened = await openEventStoreDb({ connectionString: double.urlAs('ledger', 'LEDGER-PASSWORD'), ...options })
  onTestFinished(() => opened.store.close())
  return opened
}

const restart = async (double: Double, startupDenials: number): Promise<void> => {
  await double.stop()
  await double.start({ startupDenials })
}

const configureStream = (double: Double, stream: string, settings: object): void => {
  const data = Buffer.from(JSON.stringify(settings))
  double.log.append(`$$${stream}`, [{ id: 'settings', type: '$metadata', isJson: true, data, metadata: Buffer.of() }], 'any')
}

/** Makes each denial take a second, so that the time limit passes without a real wait. */
const advanceClockOnDenials = (double: Double): void => {
  const now = performance.now.bind(performance)
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => now() + double.startupDenialCount * 1_000)
  onTestFinished(() => clock.mockRestore())
}

// The denials end after the call itself, during the probe, after the probe, and after several retries.
describe.each([1, 2, 3, 10])('a starting server that denies its first %i calls', (denials) => {
  it('can be opened by a command that has not seen it before', async () => {
    const double = await startSecuredDouble()
    await restart(double, denials)

    await open(double)

    expect(double.startupDenialCount).toBe(denials)
  })

  it('delays reads and appends instead of failing them', async () => {
    const double = await startSecuredDouble()
    const { store } = await open(double)

    await restart(double, denials)
    await appendOk(store, 'room-1', [numberedEvent()], 'noStream')
    await restart(double, denials)
    expect(await collect(store.readStream('room-1'))).toHaveLength(1)
    await restart(double, denials)
    expect(await collect(store.readAll({ prefixes: ['room-'] }))).toHaveLength(1)
  })

  it('does not make a stream look restricted, or the log look scavenged', async () => {
    const double = await startSecuredDouble()
    const { store } = await open(double)
    await appendOk(store, 'room-1', [numberedEvent()], 'noStream')

    await restart(double, denials)
    expect(await store.inspectStream('room-1')).toEqual({ restriction: undefined, firstRevision: 0 })
    await restart(double, denials)
    expect(await store.lastScavenge()).toBeUndefined()
  })

  it("passes the guard's check", async () => {
    const double = await startSecuredDouble()
    const { store, guardServer } = await open(double)
    const event = numberedEvent()
    await appendOk(store, 'ledger', [event], 'noStream')
    const findings: unknown[] = []
    guardServer(async (log) => void findings.push(await readVisibleEventAt(log, 'ledger', 0)))

    await restart(double, denials)
    await store.head()

    expect(findings.at(-1)).toMatchObject({ id: event.id })
    expect(findings).toEqual(findings.map(() => findings.at(-1)))
  })

  it('delays the deployment of projections', async () => {
    const double = await startSecuredDouble()
    const projections = (await open(double)).projections([createCountingProjection().definition], { check: validateProjection })
    onTestFinished(() => projections.stop())

    await restart(double, denials)
    await projections.start()

    expect(await projections.status()).toMatchObject([{ status: 'Running' }])
  })

  it('still reports a stream that an ACL denies', async () => {
    const double = await startSecuredDouble()
    const { store } = await open(double)
    configureStream(double, 'room-1', { $acl: { $w: '$admins' } })

    await restart(double, denials)

    await expect(store.append('room-1', [numberedEvent()], 'noStream')).rejects.toThrow(StreamAccessDeniedError)
    expect(double.startupDenialCount).toBe(denials)
  })
})

describe('a server that keeps denying every stream', () => {
  it('counts as unavailable, and no stream is blamed', async () => {
    const double = await startSecuredDouble()
    const { store } = await open(double)
    advanceClockOnDenials(double)
    await restart(double, Infinity)

    const error: unknown = await store.append('room-1', [numberedEvent()], 'noStream').catch((error: unknown) => error)

    expect(error).toBeInstanceOf(StoreUnavailableError)
    expect(error).not.toBeInstanceOf(StreamAccessDeniedError)
  })

  it('ends the wait for the server with a message about the ACLs', async () => {
    const double = await startSecuredDouble()
    advanceClockOnDenials(double)
    await restart(double, Infinity)

    await expect(open(double, { onWaiting: () => undefined })).rejects.toThrow(/access denied.*ACLs/)
  })
})

describe('a wrong setting', () => {
  it('is reported after one call if it is the password', async () => {
    const double = await startSecuredDouble()
    await restart(double, Infinity)

    await expect(open(double, { connectionString: double.urlAs('ledger', 'wrong') })).rejects.toThrow(/Check the user and password/)
    expect(double.calls.countTotal('read')).toBe(1)
  })

  it('is reported after one retry if it is the ACL of $all', async () => {
    const double = await startSecuredDouble()
    configureStream(double, '$all', { $acl: { $r: '$admins' } })

    await expect(open(double)).rejects.toThrow(/must be able to read \$all/)
    // Each of the two attempts is followed by a probe of two reads.
    expect(double.calls.countTotal('read')).toBe(6)
  })
})

it('finds an event whose read is denied only once', async () => {
  const double = await startSecuredDouble()
  const { store } = await open(double)
  const event = numberedEvent()
  await appendOk(store, 'ledger', [event], 'noStream')
  const readStream = vi.fn<typeof store.readStream>(store.readStream).mockImplementationOnce(() => {
    throw new StreamAccessDeniedError('ledger', 'Access denied')
  })

  expect(await readVisibleEventAt({ ...store, readStream }, 'ledger', 0)).toMatchObject({ id: event.id })
})
