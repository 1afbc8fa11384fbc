import { ANY, BACKWARDS, END, FORWARDS, jsonEvent, binaryEvent, NO_STREAM, START, type ReadStreamOptions } from '@eventstore/db-client'
import { describe, expect, it, vi } from 'vitest'
import { esdbTestServers } from '../test-servers.js'
import { useRawClient, createClientEvent, createUniqueStreamName } from './raw-client.js'

const createEvents = (count: number) => Array.from({ length: count }, (_, n) => createClientEvent(n))

describe.each(esdbTestServers)('reading on $name', (engine) => {
  const raw = useRawClient(engine)

  it.each<[ReadStreamOptions, unknown]>([
    [{}, [0, 1, 2, 3, 4]],
    [{ fromRevision: 2n }, [2, 3, 4]],
    [{ fromRevision: 2n, maxCount: 2 }, [2, 3]],
    [{ fromRevision: 9n }, []],
    [{ direction: BACKWARDS, fromRevision: END }, [4, 3, 2, 1, 0]],
    [{ direction: BACKWARDS, fromRevision: END, maxCount: 2 }, [4, 3]],
    [{ direction: BACKWARDS, fromRevision: 2n }, [2, 1, 0]],
    [{ direction: BACKWARDS, fromRevision: 9n, maxCount: 1 }, [4]],
    [{ direction: BACKWARDS, fromRevision: START }, [0]],
    [{ fromRevision: END }, { error: 'unknown' }],
    [{ maxCount: 0 }, { error: 'unknown' }],
  ])('reads a five-event stream with options %o and returns %o', async (options, expected) => {
    const stream = createUniqueStreamName()
    await raw.append(stream, createEvents(5), NO_STREAM)
    expect(await raw.readNumbers(stream, options)).toEqual(expected)
  })

  it('reads a stream that spans several server pages, both forward and backward', async () => {
    const stream = createUniqueStreamName()
    const numbers = Array.from({ length: 100 }, (_, n) => n)
    await raw.append(stream, createEvents(100), NO_STREAM)
    expect(await raw.readNumbers(stream)).toEqual(numbers)
    expect(await raw.readNumbers(stream, { direction: BACKWARDS, fromRevision: END })).toEqual(numbers.toReversed())
    expect(await raw.readNumbers(stream, { fromRevision: 31n, maxCount: 33 })).toEqual(numbers.slice(31, 64))
  })

  it('returns JSON data, binary data, and metadata unchanged, with the creation time and position', async () => {
    const stream = createUniqueStreamName()
    const bytes = Uint8Array.from([0, 255, 13])
    await raw.append(
      stream,
      [jsonEvent({ type: 'A', data: { t: 'ä🙂' }, metadata: { m: [1] } }), binaryEvent({ type: 'B', data: bytes }), createClientEvent(3)],
      ANY,
    )
    const storedEvents = await raw.read(stream)
    expect(
      storedEvents.map(({ event, link, commitPosition }) => [
        event?.type,
        event?.isJson,
        event?.metadata,
        link,
        commitPosition === event?.position?.commit,
      ]),
    ).toEqual([
      ['A', true, { m: [1] }, undefined, true],
      ['B', false, undefined, undefined, true],
      ['Counted', true, undefined, undefined, true],
    ])
    expect(storedEvents[0]?.event?.data).toEqual({ t: 'ä🙂' })
    expect(Buffer.from(storedEvents[1]?.event?.data as Uint8Array)).toEqual(Buffer.from(bytes))
    expect(Math.abs(storedEvents[0]!.event!.created.getTime() - Date.now())).toBeLessThan(60_000)
    for (const { event } of storedEvents) {
      expect(event?.position?.prepare).toBe(event?.position?.commit)
    }
  })

  it('includes the start position when reading the log forward, and excludes it when reading backward', async () => {
    const stream = createUniqueStreamName()
    await raw.append(stream, createEvents(3), NO_STREAM)
    const [, second] = await raw.read(stream)
    const { position } = second!.event!
    const readNumbers = async (direction: typeof FORWARDS | typeof BACKWARDS) => {
      const numbers: unknown[] = []
      for await (const { event } of raw.client.readAll({ direction, fromPosition: position!, maxCount: 50 })) {
        if (event?.streamId === stream) {
          numbers.push((event.data as { n: number }).n)
        }
      }
      return numbers
    }
    expect(await readNumbers(FORWARDS)).toEqual([1, 2])
    expect(await readNumbers(BACKWARDS)).toEqual([0])
  })

  it("silently ignores a filter passed to the client's readAll", async () => {
    const stream = createUniqueStreamName()
    await raw.append(stream, createEvents(3), NO_STREAM)
    const filter = { filterOn: 'streamName', prefixes: ['nobody has this name'] }
    const storedEvents: unknown[] = []
    const options = { direction: BACKWARDS, fromPosition: END, maxCount: 3, filter } as { direction: typeof BACKWARDS }
    for await (const { event } of raw.client.readAll(options)) {
      storedEvents.push(event)
    }
    expect(storedEvents).toHaveLength(3)
  })

  describe('the category stream', () => {
    const waitForLinks = async (stream: string, count: number) =>
      vi.waitFor(async () => {
        const links = await raw.read(`$ce-${stream.split('-')[0]}`, { resolveLinkTos: true })
        expect(links).toHaveLength(count)
        return links
      }, 60_000)

    it("contains links to the category's events in order, which resolve to the original events", async () => {
      const stream = createUniqueStreamName()
      const otherStream = stream.replace(/1$/, 'two-2')
      await raw.append(stream, createEvents(2), NO_STREAM)
      await raw.append(otherStream, [createClientEvent(9)], NO_STREAM)
      const links = await waitForLinks(stream, 3)
      expect(links.map(({ event }) => [event?.streamId, event?.data])).toEqual([
        [stream, { n: 0 }],
        [stream, { n: 1 }],
        [otherStream, { n: 9 }],
      ])
      const { event: target, link, commitPosition } = links[1]!
      expect(link).toMatchObject({ type: '$>', isJson: false, revision: 1n, streamId: `$ce-${stream.split('-')[0]}` })
      expect(Buffer.from(link!.data as Uint8Array).toString()).toBe(`1@${stream}`)
      expect(link!.metadata).toMatchObject({ $o: stream, $causedBy: target!.id, $c: Number(target!.position!.commit) })
      expect(commitPosition).toBe(link!.position!.commit)
    })

    it('returns an unresolved link if the linked event was truncated', async () => {
      const stream = createUniqueStreamName()
      await raw.append(stream, createEvents(3), NO_STREAM)
      await waitForLinks(stream, 3)
      await raw.client.setStreamMetadata(stream, { truncateBefore: 2 })
      const links = await waitForLinks(stream, 3)
      expect(links.map(({ event, link }) => [event?.revision, link?.revision])).toEqual([
        [undefined, 0n],
        [undefined, 1n],
        [2n, 2n],
      ])
    })

    it.each(['deleteStream', 'tombstoneStream'] as const)(
      'gets a deletion marker when a stream in the category is deleted with %s',
      async (method) => {
        const stream = createUniqueStreamName()
        await raw.append(stream, createEvents(1), NO_STREAM)
        await waitForLinks(stream, 1)
        await raw.client[method](stream)
        const [, last] = await waitForLinks(stream, 2)
        expect(last!.event?.type).toBe(method === 'deleteStream' ? '$metadata' : undefined)
        expect(last!.link!.metadata).toMatchObject({ $deleted: -1, $o: stream })
        expect(Buffer.from(last!.link!.data as Uint8Array).toString()).toBe(
          method === 'deleteStream' ? `0@$$${stream}` : `9223372036854775807@${stream}`,
        )
      },
    )
  })
})
