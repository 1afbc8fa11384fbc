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
    const name = `${category}echo`
    // Retry, because the server sometimes fails right after another projection was created or deleted.
    await vi.waitFor(() => raw.client.createProjection(name, buildSource(category), { emitEnabled }), waitOptions)
    onTestFinished(async () => {
      await getOutcomeMessage(raw.client.disableProjection(name, { deadline: 2_000 }))
      await getOutcomeMessage(raw.client.deleteProjection(name, { deadline: 2_000 }))
    })
    return { name, room: `${category}-1`, category }
  }
  const buildEchoSource = (category: string) =>
    `fromCategory('${category}').when({
      Counted: (s, e) => { emit('of-' + e.streamId, 'Echoed', { n: e.data.n }) },
      Bad: () => { throw new Error('bang') },
    })`
  const expectEmitted = (room: string, numbers: readonly number[]) =>
    vi.waitFor(async () => expect((await raw.read(`of-${room}`)).map(({ event }) => event?.data.n)).toEqual(numbers), waitOptions)

  it('emits events asynchronously, and adds projection metadata to them', async () => {
    const { name, room, category } = await createProjection(buildEchoSource)
    await raw.append(room, [createClientEvent(1), createClientEvent(2)], NO_STREAM)
    await expectEmitted(room, [1, 2])
    const emitted = await vi.waitFor(() => raw.read(`of-${room}`), waitOptions)
    const [cause] = await raw.read(room)
    expect(emitted.map(({ event }) => [event?.type, event?.data])).toEqual([
      ['Echoed', { n: 1 }],
      ['Echoed', { n: 2 }],
    ])
    expect(emitted[0]!.event!.metadata).toEqual({
      $v: expect.stringMatching(/^\d+:-1:0:4$/) as string,
      $s: { [`$ce-${category}`]: 0 },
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
    const [major, minor] = (await raw.client.capabilities).serverVersion.split('.').map(Number)
    const hasNotFoundCode = major > 24 || (major === 24 && minor > 2)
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
      expect(await getOutcomeMessage(call())).toMatch(
        hasNotFoundCode ? /^5 NOT_FOUND: / : /^2 UNKNOWN: Envelope callback expected \w+, received NotFound instead$/,
      )
    }
    const { name } = await createProjection(buildEchoSource)
    expect(await getOutcomeMessage(raw.client.createProjection(name, buildEchoSource('x')))).toBe(
      '2 UNKNOWN: Envelope callback expected Updated, received Conflict instead',
    )
  })

  it('does not allow a running projection to be deleted, and keeps the position when a projection is disabled and re-enabled', async () => {
    const { name, room } = await createProjection(buildEchoSource)
    await raw.append(room, [createClientEvent(1)], NO_STREAM)
    await expectEmitted(room, [1])
    expect(await getOutcomeMessage(raw.client.deleteProjection(name))).toMatch(/received OperationFailed instead$/)
    await raw.client.disableProjection(name)
    await vi.waitFor(async () => expect(await getStatus(name)).toBe('Stopped'), waitOptions)
    await raw.append(room, [createClientEvent(2)], 0n)
    await expectEmitted(room, [1])
    await raw.client.enableProjection(name)
    await expectEmitted(room, [1, 2])
    await raw.client.abortProjection(name)
    await vi.waitFor(async () => expect(await getStatus(name)).toBe('Aborted/Stopped'), waitOptions)
  })

  it('retains the position when the source is updated, and re-emits all events after a reset', async () => {
    const { name, room, category } = await createProjection(buildEchoSource)
    await raw.append(room, [createClientEvent(1), createClientEvent(2)], NO_STREAM)
    await expectEmitted(room, [1, 2])
    await raw.client.updateProjection(name, buildEchoSource(category).replace('e.data.n', '10 * e.data.n'), { emitEnabled: true })
    await raw.append(room, [createClientEvent(1)], 1n)
    await expectEmitted(room, [1, 2, 10])
    await raw.client.resetProjection(name)
    await vi.waitFor(async () => {
      const emitted = await raw.read(`of-${room}`)
      expect(emitted.map(({ event }) => [event?.revision, event?.data])).toEqual([
        [3n, { n: 10 }],
        [4n, { n: 20 }],
        [5n, { n: 10 }],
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
    const { name, room, category } = await createProjection(buildEchoSource)
    await raw.append(room, [createClientEvent(5), { ...createClientEvent(0), type: 'Bad' }], NO_STREAM)
    await vi.waitFor(async () => expect(await getStatus(name)).toBe('Faulted (Enabled)'), waitOptions)
    const { stateReason } = await raw.client.getProjectionStatus(name)
    expect(stateReason).toContain(`Event Position: $ce-${category}: 1`)
    expect(stateReason).toMatch(/bang$/)
    expect(await raw.client.getProjectionState(name, { partition: room })).toEqual({})
  })

  it('faults the projection if a handler calls emit() while emitting is disabled', async () => {
    const { name, room } = await createProjection(buildEchoSource, false)
    await raw.append(room, [createClientEvent(5)], NO_STREAM)
    await vi.waitFor(async () => expect(await getStatus(name)).toBe('Faulted (Enabled)'), waitOptions)
    expect((await raw.client.getProjectionStatus(name)).stateReason).toContain("'emit' is not allowed by the projection/configuration/mode")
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
    await raw.client.updateProjection(name, buildEchoSource('nothing'))
    await vi.waitFor(async () => expect(await getStatus(name)).toBe('Running'), waitOptions)
    const projections = await raw.client.listProjections()
    expect(projections.map(({ name }) => name)).toEqual(expect.arrayContaining([name, '$by_category', '$streams']))
    expect(projections.find(({ name }) => name === '$by_category')!.status).toBe('Running')
  })
})
