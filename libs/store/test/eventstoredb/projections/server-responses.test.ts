import { describe, expect, it } from 'vitest'
import { StoreUnavailableError, type EventLog, type RecordedEvent } from '#store'
import type { EmittedEvent, ServerProjections, ReadEmittedOptions } from '#store/projections'
import { translateClientError } from '../../../src/eventstoredb/client/client-errors.js'
import { parseEpochMarker, readEmitted, readEmittedFor } from '../../../src/eventstoredb/projections/read-emitted.js'
import {
  getProjectionErrorReason,
  ProjectionRequestRejectedError,
  rethrowProjectionError,
} from '../../../src/eventstoredb/client/projection-errors.js'
import { parseLastHandledRevision, formatStateReason, parseProjectionStatus } from '../../../src/eventstoredb/client/projection-status.js'

const grpcError = (code: number, message: string): Error => Object.assign(new Error(message), { code })

describe('parsing the status of a projection', () => {
  it.each([
    ['Running', 'Running'],
    ['Starting/Initial', 'Running'],
    ['Preparing/Stopped', 'Running'],
    ['Stopped', 'Stopped'],
    ['Aborted/Stopped', 'Stopped'],
    ['LoadingStopped', 'Stopped'],
    ['Completed', 'Stopped'],
    ['Faulted (Enabled)', 'Faulted'],
    ['Running/FaultedStopping', 'Faulted'],
    ['', 'Stopped'],
  ])('maps the server status "%s" to %s', (text, status) => {
    expect(parseProjectionStatus(text)).toBe(status)
  })

  it('parses the revision of the last handled event from the position string', () => {
    expect(parseLastHandledRevision({ position: '$ce-room: 19' })).toBe(19)
    expect(parseLastHandledRevision({ position: '$ce-room: -1' })).toBe(-1)
    expect(parseLastHandledRevision({ position: '' })).toBe(-1)
  })

  it('formats a multi-line fault reason as one line, and falls back to the status if there is no reason', () => {
    const report = 'The p projection failed to process an event.\nHandler: H\n\nMessage:\n\nbang'
    expect(formatStateReason({ status: 'Faulted (Enabled)', stateReason: report })).toBe(
      'The p projection failed to process an event. Handler: H Message: bang',
    )
    expect(formatStateReason({ status: 'Running', stateReason: '' })).toBeNull()
    expect(formatStateReason({ status: 'Aborted/Stopped', stateReason: '' })).toBe('the server reports the status Aborted/Stopped')
  })
})

describe('the handling of a rejected projection request', () => {
  it.each([
    [grpcError(2, 'UNKNOWN: Envelope callback expected Updated, received Conflict instead'), 'Conflict'],
    [grpcError(2, 'UNKNOWN: Envelope callback expected Statistics, received NotFound instead'), 'NotFound'],
    [grpcError(2, 'UNKNOWN: Envelope callback expected Updated, received OperationFailed instead'), 'OperationFailed'],
    [grpcError(2, 'UNKNOWN: Exception was thrown by handler.'), 'Broken'],
    [grpcError(5, 'no such projection'), 'NotFound'],
    [grpcError(6, 'it exists'), 'Conflict'],
    [grpcError(7, 'Access Denied'), 'NotAuthorized'],
    [grpcError(12, 'Service is unimplemented.'), 'Off'],
    [grpcError(14, 'unavailable'), undefined],
    [grpcError(2, 'something else'), undefined],
    ['no error', undefined],
  ])('maps the error %s to the reason %s', (error, reason) => {
    expect(getProjectionErrorReason(error)).toBe(reason)
  })

  it.each([
    ['Off', /EVENT_STORE_URL.*EVENTSTORE_RUN_PROJECTIONS=All(?! and)/],
    ['NotAuthorized', /EVENT_STORE_URL.*\$admins/],
    ['NotFound', /EVENT_STORE_URL.*Restart the service/],
    ['Conflict', /EVENT_STORE_URL.*Conflict/],
  ] as const)('produces an error message that names EVENT_STORE_URL and explains the reason %s', (reason, message) => {
    expect(String(new ProjectionRequestRejectedError(reason))).toMatch(message)
  })

  it('throws ProjectionRequestRejectedError, but rethrows a connection error unchanged', () => {
    expect(() => rethrowProjectionError(grpcError(12, 'Service is unimplemented.'))).toThrow(ProjectionRequestRejectedError)
    const unavailable = grpcError(14, 'unavailable')
    expect(() => rethrowProjectionError(unavailable)).toThrow(unavailable)
    expect(translateClientError(unavailable)).toBeInstanceOf(StoreUnavailableError)
  })
})

describe('reading projection output', () => {
  const createEntry = (revision: number, marker: string): RecordedEvent => ({
    id: `e${revision}`,
    type: 'Entry',
    data: {},
    metadata: { $v: marker, $s: { '$ce-room': revision }, $causedBy: 'x' },
    stream: 's',
    revision,
    position: 0n,
  })
  const createEmittedReader = (storedEntries: RecordedEvent[], epoch: number | undefined): ServerProjections['readEmitted'] => {
    const reader = {
      async *readStream(_: string, { direction = 'forwards', from, limit = Infinity }: Parameters<EventLog['readStream']>[1] = {}) {
        const forwards = direction === 'forwards'
        const ordered = forwards ? storedEntries : storedEntries.toReversed()
        const visible = ordered.filter(({ revision }) => from === undefined || (forwards ? revision >= from : revision <= from))
        for (const event of visible.slice(0, limit)) {
          yield event
        }
      },
    } as EventLog
    return (stream, options) => readEmitted(reader, async (id) => (id === 6 ? epoch : undefined), stream, options)
  }
  const read = (storedEntries: RecordedEvent[], epoch: number | undefined, options?: ReadEmittedOptions): Promise<EmittedEvent[]> =>
    Array.fromAsync(createEmittedReader(storedEntries, epoch)('s', options))
  const readRevisions = async (...args: Parameters<typeof read>) => (await read(...args)).map(({ revision }) => revision)
  const entriesAcrossReset = [createEntry(3, '6:-1:0:4'), createEntry(4, '6:-1:0:4'), createEntry(5, '6:2:2:4'), createEntry(6, '6:2:3:4')]

  it("strips the server's internal metadata", async () => {
    expect(await read([createEntry(0, '6:-1:0:4')], -1)).toEqual([
      { id: 'e0', type: 'Entry', data: {}, metadata: { $causedBy: 'x' }, stream: 's', revision: 0 },
    ])
  })
  it('hides entries from before a projection reset when reading forward, backward, or with a limit', async () => {
    expect(await readRevisions(entriesAcrossReset, 2)).toEqual([5, 6])
    expect(await readRevisions(entriesAcrossReset, 2, { limit: 1 })).toEqual([5])
    expect(await readRevisions(entriesAcrossReset, 2, { from: 4, limit: 2 })).toEqual([5, 6])
    expect(await readRevisions(entriesAcrossReset, 2, { direction: 'backwards' })).toEqual([6, 5])
    expect(await readRevisions(entriesAcrossReset, 2, { direction: 'backwards', from: 4 })).toEqual([])
    expect(await readRevisions(entriesAcrossReset.slice(0, 2), 2)).toEqual([])
  })
  it('never mixes entries from before and after a reset, even if the cache is stale', async () => {
    expect(await readRevisions(entriesAcrossReset, -1)).toEqual([3, 4])
    expect(await readRevisions(entriesAcrossReset, -1, { direction: 'backwards' })).toEqual([6, 5])
  })
  it('returns only the entries emitted since the last reset, for any range of source events', async () => {
    const sourceRevisions = [0, 1, 2, 4, 5, 9, 10]
    const storedEntries = [...sourceRevisions.slice(0, 5), ...sourceRevisions].map((revision, index) => ({
      ...createEntry(index, index < 5 ? '6:-1:0:4' : '6:2:0:4'),
      data: { revision },
    }))
    for (let from = 0; from < 12; from += 1) {
      for (let to = from; to <= 12; to += 1) {
        const events = Array.from({ length: to - from }, (_, index) => createEntry(from + index, ''))
        const entries = await readEmittedFor(createEmittedReader(storedEntries, 2), 's', events)
        expect(entries).toEqual(sourceRevisions.filter((revision) => revision >= from && revision < to).map((revision) => ({ revision })))
      }
    }
  })
  it("hides entries that were not emitted by the ledger's projections", async () => {
    expect(await readRevisions([createEntry(0, '9:-1:0:4'), createEntry(1, 'nonsense')], -1)).toEqual([])
    expect(parseEpochMarker(undefined)).toBeUndefined()
  })
})
