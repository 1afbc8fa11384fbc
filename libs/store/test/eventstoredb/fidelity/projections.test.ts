import { randomUUID } from 'node:crypto'
import { NO_STREAM } from '@eventstore/db-client'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { esdbTestServers } from '../test-servers.js'
import { useRawClient, createClientEvent } from './raw-client.js'

const waitOptions = { timeout: 60_000, interval: 50 }
const getOutcomeMessage = (call: Promise<unknown>): Promise<string> =>
  call.then(
    () => 'done',
    (error: unknown) => (error instanceof Error ? error.message : String(error)),
  )

describe.each(esdbTestServers)('the projection engine on $name', (engine) => {
  const raw = useRawClient(engine)
  const getStatus = async (name: string) => (await raw.client.getProjectionStatus(name)).status

  /** Creates a projection over a unique category, and deletes it when the test finishes. */
  const createProjection = async (buildSource: (category: string) => string, emitEnabled = true) => {
    const category = `proj${randomUUID().replaceAll('-', '')}`
    const name = `${category}sum`
    // Retry, because the server sometimes fails right after another projection was created or deleted.
    await vi.waitFor(() => raw.client.createProjection(name, buildSource(category), { emitEnabled }), waitOptions)
    onTestFinished(async () => {
      await getOutcomeMessage(raw.client.disableProjection(name, { deadline: 2_000 }))
      await getOutcomeMessage(raw.client.deleteProjection(name, { deadline: 2_000 }))
    })
    return { name, room: `${category}-1`, category }
  }
  const buildSumSource = (category: string) =>
    `fromCategory('${category}').foreachStream().when({
      $init: () => ({ n: 0 }),
      Counted: (s, e) => { s.n += e.data.n; emit('of-' + e.streamId, 'Summed', { n: s.n }, { own: 1 }) },
      Bad: () => { throw new Error('bang') },
    })`

  it('updates the state asynchronously, and adds projection metadata to emitted events', async () => {
    const { name, room, category } = await createProjection(buildSumSource)
    await raw.append(room, [createClientEvent(1), createClientEvent(2)], NO_STREAM)
    await vi.waitFor(async () => expect(await raw.client.getProjectionState(name, { partition: room })).toEqual({ n: 3 }), waitOptions)
    const emitted = await vi.waitFor(() => raw.read(`of-${room}`), waitOptions)
    const [cause] = await raw.read(room)
    expect(emitted.map(({ event }) => [event?.type, event?.data])).toEqual([
      ['Summed', { n: 1 }],
      ['Summed', { n: 3 }],
    ])
    expect(emitted[0]!.event!.metadata).toEqual({
      $v: expect.stringMatching(/^\d+:-1:0:4$/) as string,
      $s: { [`$ce-${category}`]: 0 },
      own: 1,
      $causedBy: cause!.event!.id,
    })
    // The reported status lags behind the actual progress.
    await vi.waitFor(
      async () =>
        expect(await raw.client.getProjectionStatus(name)).toMatchObject({
          status: 'Running',
          stateReason: '',
          position: `$ce-${category}: 1`,
          epoch: -1n,
          version: 0n,
        }),
      waitOptions,
    )
    expect(await raw.client.getProjectionState(name, { partition: 'nobody' })).toEqual({})
  })

  it('responds with NotFound for an unknown name, and with Conflict for a duplicate name', async () => {
    const unknownName = `nobody${randomUUID()}`
    for (const call of [
      () => raw.client.getProjectionState(unknownName),
      () => raw.client.getProjectionResult(unknownName),
      () => raw.client.getProjectionStatus(unknownName),
      () => raw.client.updateProjection(unknownName, 'fromAll().when({})'),
      () => raw.client.enableProjection(unknownName),
      () => raw.client.disableProjection(unknownName),
      () => raw.client.resetProjection(unknownName),
      () => raw.client.deleteProjection(unknownName),
    ]) {
      expect(await getOutcomeMessage(call())).toMatch(/^2 UNKNOWN: Envelope callback expected \w+, received NotFound instead$/)
    }
    const { name } = await createProjection(buildSumSource)
    expect(await getOutcomeMessage(raw.client.createProjection(name, buildSumSource('x')))).toBe(
      '2 UNKNOWN: Envelope callback expected Updated, received Conflict instead',
    )
  })

  it('does not allow a running projection to be deleted, and keeps the state when a projection is disabled and re-enabled', async () => {
    const { name, room } = await createProjection(buildSumSource)
    await raw.append(room, [createClientEvent(1)], NO_STREAM)
    await vi.waitFor(async () => expect(await raw.client.getProjectionState(name, { partition: room })).toEqual({ n: 1 }), waitOptions)
    expect(await getOutcomeMessage(raw.client.deleteProjection(name))).toMatch(/received OperationFailed instead$/)
    await raw.client.disableProjection(name)
    await vi.waitFor(async () => expect(await getStatus(name)).toBe('Stopped'), waitOptions)
    await raw.append(room, [createClientEvent(2)], 0n)
    expect(await raw.client.getProjectionState(name, { partition: room })).toEqual({ n: 1 })
    await raw.client.enableProjection(name)
    await vi.waitFor(async () => expect(await raw.client.getProjectionState(name, { partition: room })).toEqual({ n: 3 }), waitOptions)
    await raw.client.abortProjection(name)
    await vi.waitFor(async () => expect(await getStatus(name)).toBe('Aborted/Stopped'), waitOptions)
  })

  it('retains the state when the source is updated, and re-emits all events after a reset', async () => {
    const { name, room, category } = await createProjection(buildSumSource)
    await raw.append(room, [createClientEvent(1), createClientEvent(2)], NO_STREAM)
    await vi.waitFor(async () => expect(await raw.client.getProjectionState(name, { partition: room })).toEqual({ n: 3 }), waitOptions)
    await raw.client.updateProjection(name, buildSumSource(category).replace('s.n +=', 's.n += 10 *'), { emitEnabled: true })
    await raw.append(room, [createClientEvent(1)], 1n)
    await vi.waitFor(async () => expect(await raw.client.getProjectionState(name, { partition: room })).toEqual({ n: 13 }), waitOptions)
    await vi.waitFor(async () => expect(await raw.read(`of-${room}`)).toHaveLength(3), waitOptions)
    await raw.client.resetProjection(name)
    await vi.waitFor(async () => expect(await raw.client.getProjectionState(name, { partition: room })).toEqual({ n: 40 }), waitOptions)
    await vi.waitFor(async () => {
      const emitted = await raw.read(`of-${room}`)
      expect(emitted.map(({ event }) => [event?.revision, event?.data])).toEqual([
        [3n, { n: 10 }],
        [4n, { n: 30 }],
        [5n, { n: 40 }],
      ])
      expect(emitted[0]!.event!.metadata).toMatchObject({ $v: expect.stringMatching(/^\d+:2:2:4$/) as string })
    }, waitOptions)
    expect(await raw.client.getStreamMetadata(`of-${room}`)).toMatchObject({ metadata: { truncateBefore: 3 } })
    expect(await raw.client.getProjectionStatus(name)).toMatchObject({ epoch: 2n, version: 2n })
    const definitionEvents = await raw.read(`$projections-${name}`)
    expect(definitionEvents.map(({ event }) => event?.data)).toMatchObject([
      { enabled: true, emitEnabled: true, epoch: -1, version: 0 },
      { enabled: true, emitEnabled: true, epoch: -1, version: 1 },
      { enabled: true, emitEnabled: true, epoch: 2, version: 2 },
    ])
  })

  it('reports the position and the error if a handler throws, and still returns the state', async () => {
    const { name, room, category } = await createProjection(buildSumSource)
    await raw.append(room, [createClientEvent(5), { ...createClientEvent(0), type: 'Bad' }], NO_STREAM)
    await vi.waitFor(async () => expect(await getStatus(name)).toBe('Faulted (Enabled)'), waitOptions)
    const { stateReason } = await raw.client.getProjectionStatus(name)
    expect(stateReason).toContain(`Event Position: $ce-${category}: 1`)
    expect(stateReason).toMatch(/bang$/)
    expect(await raw.client.getProjectionState(name, { partition: room })).toEqual({ n: 5 })
  })

  it('faults the projection if a handler calls emit() while emitting is disabled', async () => {
    const { name, room } = await createProjection(buildSumSource, false)
    await raw.append(room, [createClientEvent(5)], NO_STREAM)
    await vi.waitFor(async () => expect(await getStatus(name)).toBe('Faulted (Enabled)'), waitOptions)
    expect((await raw.client.getProjectionStatus(name)).stateReason).toContain("'emit' is not allowed by the projection/configuration/mode")
  })

  it('writes one event to the result stream per state change', async () => {
    const { name, category } = await createProjection(
      (category) => `fromCategory('${category}').when({ $init: () => ({ n: 0 }), Counted: (s, e) => { s.n += e.data.n } }).outputState()`,
      false,
    )
    await raw.append(`${category}-1`, [createClientEvent(1), createClientEvent(0), createClientEvent(2)], NO_STREAM)
    await vi.waitFor(async () => expect(await raw.client.getProjectionResult(name)).toEqual({ n: 3 }), waitOptions)
    const results = await vi.waitFor(() => raw.read(`$projections-${name}-result`), waitOptions)
    expect(results.map(({ event }) => [event?.type, event?.data])).toEqual([
      ['Result', { n: 1 }],
      ['Result', { n: 3 }],
    ])
  })

  it('accepts source code that does not compile, but returns no projection state until the code is fixed', async () => {
    const { name } = await createProjection(() => 'fromAll().when({')
    // Up to version 23.10.6, reading this projection's status and listing all projections both fail (EventStore pull request 4865).
    const handlerError = '2 UNKNOWN: Exception was thrown by handler.'
    const statusOrError = await vi.waitFor(async () => {
      const outcome = await getStatus(name).catch((error: Error) => error.message)
      expect(['Faulted', handlerError]).toContain(outcome)
      return outcome
    }, waitOptions)
    expect(await getOutcomeMessage(raw.client.listProjections())).toBe(statusOrError === handlerError ? handlerError : 'done')
    expect(await getOutcomeMessage(raw.client.getProjectionState(name, { deadline: 500 }))).toMatch(/^4 DEADLINE_EXCEEDED/)
    await raw.client.updateProjection(name, 'fromAll().when({ Nothing: (s, e) => { s.n = 1 } })')
    await vi.waitFor(async () => expect(await getStatus(name)).toBe('Running'), waitOptions)
    const projections = await raw.client.listProjections()
    expect(projections.map(({ name }) => name)).toEqual(expect.arrayContaining([name, '$by_category', '$streams']))
    expect(projections.find(({ name }) => name === '$by_category')!.status).toBe('Running')
  })
})
