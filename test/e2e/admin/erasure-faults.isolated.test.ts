import { hash, randomUUID } from 'node:crypto'
import { describe, expect, it, vi } from 'vitest'
import { StoreUnavailableError, type EventStore } from '#store'
import {
  erasureRequester,
  expectErasuresRecorded,
  forEachWrite,
  openErasureFixture,
  quickRetries,
  pollOptions,
  serializeEvents,
  type ErasureFixture,
} from '../../support/fixtures/erasure-fixture.js'
import { withWriteFault } from '../../support/faults/faulty-store.js'
import { findFilesContaining } from '../../support/checks/file-search.js'
import { createErasuresAlone } from '../../support/fixtures/rewrite-fixture.js'

const noRetries = { initialMs: 3_600_000 }

describe('an erasure interrupted by a store failure', () => {
  /** Puts the account into a room ID, a shared room, a request with an Idempotency-Key, the access log, and the progress of a webhook. */
  const seedAccountData = async ({ account, uniqueSuffix, recordFact, recordLife, append }: ErasureFixture) => {
    const createdId = await recordLife(`live_${account}`, account)
    const sharedId = `shared${uniqueSuffix}`
    await recordFact(sharedId, 'RoomCreated', { owner: account, info: {} })
    await recordFact(sharedId, 'OwnerChanged', { from: account, to: 'ben' })
    const operationId = randomUUID()
    const requestHash = hash('sha256', account)
    await append(`idempotency-${operationId}`, 'IdempotencyKeyClaimed', { operationId, sha256: requestHash })
    await recordFact(sharedId, 'RoomUpdateRequested', {
      operationId,
      parameters: {},
      requestedBy: { ...erasureRequester, onBehalfOf: account },
    })
    await append(`room-${sharedId}`, 'RequestRejected', { operationId, vendor: { errorCode: 100002 } })
    await append('auditAccess', 'AuditAccessed', { route: '/v1/accounts/{account}', path: `/v1/accounts/${account}` })
    await append(`webhook-${uniqueSuffix}`, 'Progress', { attempts: [{ eventId: createdId }] })
    return { sharedId, traces: [account, createdId, requestHash] }
  }
  const createErasures = (
    store: EventStore,
    { dependencies }: ErasureFixture,
    overrides: Partial<Parameters<typeof createErasuresAlone>[0]> = {},
  ) =>
    createErasuresAlone({
      ...dependencies,
      store,
      loadCursorEncoder: async () => (event) => `${event.revision}`,
      retryPolicy: quickRetries,
      ...overrides,
    })
  const buildRequest = ({ account, uniqueSuffix }: ErasureFixture) => ({
    account,
    reason: `Request ${uniqueSuffix}`,
    by: { ...erasureRequester, onBehalfOf: account },
  })
  const listFixtureErasures = async (erasures: ReturnType<typeof createErasuresAlone>, fixture: ErasureFixture) =>
    (await erasures.list()).filter(({ reason }) => reason === buildRequest(fixture).reason)
  /** The writes begin the erasure, rewrite the access log, and rename the room. On a shared store, one more fences the access log. */
  const countWritesToRename = ({ isShared }: EventStore): number => (isShared ? 4 : 3)
  const ignoreFault = (error: unknown): undefined => void expect(error).toBeInstanceOf(StoreUnavailableError)

  const expectErased = async (fixture: ErasureFixture, traces: readonly string[], count: number): Promise<void> => {
    const events = await fixture.events()
    const text = serializeEvents(events)
    expect(traces.filter((trace) => text.includes(trace))).toEqual([])
    expect(new Set(text.match(/erased:\d+/g)).size).toBe(1)
    expect(findFilesContaining(fixture.directory, fixture.account)).toEqual([])
    expectErasuresRecorded(events, count)
  }

  describe.each(['before', 'after'] as const)('%s a write takes effect', (when) => {
    it.each(['waits', 'retries at once', 'retries later'] as const)(
      'replaces the account with a single pseudonym and leaves no trace of it when the administrator %s',
      async (reaction) => {
        const writes = await forEachWrite(when, async (fixture, fault) => {
          const { traces, sharedId } = await seedAccountData(fixture)
          const { faultyStore, hasFailed } = withWriteFault(fixture.store, fault)
          let activePauses = 0
          const withDeliveriesPaused = async (task: () => Promise<void>): Promise<void> => {
            activePauses += 1
            await task().finally(() => (activePauses -= 1))
          }
          const onErased = vi.fn<(account: string) => Promise<void>>()
          const erasures = createErasures(faultyStore, fixture, { withDeliveriesPaused, onErased })
          const expectDone = async (): Promise<void> => {
            await expect
              .poll(() => listFixtureErasures(erasures, fixture), pollOptions)
              .toMatchObject([{ status: 'done', rooms: 2, events: 6 }])
          }

          const response = await erasures.erase(buildRequest(fixture)).catch(ignoreFault)
          if (!response && reaction === 'retries later') {
            await expectDone()
          }
          const finalResponse = response ?? (reaction === 'waits' ? undefined : await erasures.erase(buildRequest(fixture)))
          // An administrator who waits after a fault gets no response, so `expectDone` checks the counts instead.
          expect(finalResponse?.rooms).toBe(!response && reaction === 'waits' ? undefined : 2)
          await expectDone()

          await expectErased(fixture, traces, 6)
          expect([...fixture.derivedFileCalls.streams]).toEqual(
            expect.arrayContaining([`room-live_${fixture.account}`, `room-${sharedId}`]),
          )
          expect(fixture.derivedFileCalls).toMatchObject({ isRebuilt: false, isCompacted: true })
          expect(onErased).toHaveBeenCalledWith(fixture.account, 'replace')
          expect(activePauses).toBe(0)
          return hasFailed()
        })
        expect(writes).toBeGreaterThanOrEqual(12)
      },
    )
  })

  it('keeps running with its rooms paused until the store recovers, and also erases data written in the meantime', async () => {
    const fixture = await openErasureFixture()
    const { account, recordFact, append } = fixture
    const { traces, sharedId } = await seedAccountData(fixture)
    const { faultyStore, repair } = withWriteFault(fixture.store, { write: 3, when: 'before', isPersistent: true })
    const resumed = vi.fn<() => void>()
    const erasures = createErasures(faultyStore, fixture, { pauseLanes: () => ({ [Symbol.asyncDispose]: async () => resumed() }) })
    await expect(erasures.erase(buildRequest(fixture))).rejects.toThrow('injected fault')

    const [running] = await listFixtureErasures(erasures, fixture)
    expect(running).toMatchObject({ status: 'running', requestedBy: { onBehalfOf: expect.stringMatching(/^erased:\d+$/) } })
    await recordFact(sharedId, 'OwnerChanged', { from: account, to: 'carla' })
    await append('auditAccess', 'AuditAccessed', { route: '/v1/accounts/{account}', path: `/v1/accounts/${account}` })
    expect(resumed).not.toHaveBeenCalled()

    repair()
    await expect
      .poll(() => listFixtureErasures(erasures, fixture), pollOptions)
      .toEqual([{ ...running, status: 'done', rooms: 2, events: 8 }])
    await expectErased(fixture, traces, 8)
    expect(resumed).toHaveBeenCalledOnce()
  })

  it('treats a room that is created again during the interruption as new data', async () => {
    const fixture = await openErasureFixture()
    const { account, store } = fixture
    await seedAccountData(fixture)
    const { faultyStore, repair } = withWriteFault(store, { write: countWritesToRename(store) + 1, when: 'before', isPersistent: true })
    const erasures = createErasures(faultyStore, fixture)
    await erasures.erase(buildRequest(fixture)).catch(ignoreFault)
    expect(await Array.fromAsync(store.readStream(`room-live_${account}`))).toEqual([])
    await fixture.recordLife(`live_${account}`, 'carla')
    repair()
    await expect.poll(() => listFixtureErasures(erasures, fixture), pollOptions).toMatchObject([{ status: 'done' }])
    expect(await Array.fromAsync(store.readStream(`room-live_${account}`))).toMatchObject([{ data: { owner: 'carla' } }, {}])
  })

  it('resumes with the same pseudonym when a new process receives the same request', async () => {
    const fixture = await openErasureFixture()
    await seedAccountData(fixture)
    const { faultyStore } = withWriteFault(fixture.store, { write: 3, when: 'before' })
    await createErasures(faultyStore, fixture, { retryPolicy: noRetries }).erase(buildRequest(fixture)).catch(ignoreFault)
    const erasures = createErasures(fixture.store, fixture)
    expect(await erasures.erase(buildRequest(fixture))).toMatchObject({ rooms: 2, events: 6 })
    await erasures.waitForCompaction()
    expect(await listFixtureErasures(erasures, fixture)).toMatchObject([{ status: 'done' }])
    await expectErased(fixture, [fixture.account], 6)
    expect(fixture.derivedFileCalls.isRebuilt).toBe(true)
  })

  it('is taken over by another instance if the instance that started it has stopped', async () => {
    const fixture = await openErasureFixture()
    await seedAccountData(fixture)
    const sharedStore = { ...fixture.store, isShared: true }
    const survivor = createErasures(sharedStore, fixture, { takeoverCheckMs: 200 })
    await survivor.resume()
    const { faultyStore } = withWriteFault(fixture.store, { write: 3, when: 'before' })
    await createErasures(faultyStore, fixture, { retryPolicy: noRetries }).erase(buildRequest(fixture)).catch(ignoreFault)
    await expect.poll(() => listFixtureErasures(survivor, fixture), pollOptions).toMatchObject([{ status: 'done', rooms: 2, events: 6 }])
    await expectErased(fixture, [fixture.account], 6)
  })

  it('does not replace the pseudonym again when it resumes, even if the account is named "erased"', async () => {
    const fixture = await openErasureFixture()
    await fixture.recordLife(`${fixture.uniqueSuffix}_erased`, 'erased')
    const { faultyStore } = withWriteFault(fixture.store, { write: 2, when: 'after' })
    const erasures = createErasures(faultyStore, fixture)
    await erasures.erase({ ...buildRequest(fixture), account: 'erased', by: erasureRequester }).catch(ignoreFault)
    await expect.poll(() => listFixtureErasures(erasures, fixture), pollOptions).toMatchObject([{ status: 'done' }])
    const [created] = await fixture.events()
    expect(created!.stream).toMatch(/_erased:\d+$/)
  })
})
