import { readFileSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { NestFactory } from '@nestjs/core'
import { BlobReader, TextWriter, ZipReader } from '@zip.js/zip.js'
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest'
import { Deadline } from '#async'
import type { RoomIndex } from '#index'
import { AUDIT_LOG, ROOM_INDEX } from '../../../apps/service/src/infrastructure/tokens.js'
import { buildCreateCallback, buildDestroyCallback, buildSeatsCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

interface Parameter {
  readonly name: string
  readonly in: string
  readonly required?: boolean
  readonly schema: { readonly enum?: readonly string[] }
}
const paths: Record<string, { get?: { operationId: string; parameters: Parameter[] } }> = JSON.parse(
  readFileSync('docs/openapi.json', 'utf8'),
).paths

const start = Date.now() - 3_600_000
/** Their content changes with each request or restart, so only their status can be compared. */
const selfReports = ['getMetrics', 'getReadiness', 'getStatus', 'getStatusSummary', 'listAccesses', 'listKeys', 'listProjections']

describe('while the room index is being rebuilt', () => {
  let world: World
  let examples: Record<string, string>

  beforeAll(async () => {
    world = await createWorld({ LIVE_RECORD_ON_AIR: 'true', RECONCILE_RATE: '0' })
    const transfer = {
      CallbackCommand: 'Live.CallbackAfterChangeOwner',
      RoomId: 'show',
      OriginalOwner_Account: 'ben',
      CurrentOwner_Account: 'carla',
    }
    await sendCallbacks(
      world,
      buildCreateCallback('show', 'anna', start),
      buildSeatsCallback('show', { 0: 'anna' }, start + 1000),
      { ...transfer, Operator_Account: 'anna', EventTime: start + 2000 },
      buildDestroyCallback('show', start + 60_000),
    )
    const steps = createRoomSteps(world)
    const { body: operation } = await steps.create('show').set('Prefer', 'wait=10').expect(200)
    await steps.destroy('show').set('Prefer', 'wait=10').expect(200)
    await world.api('put', '/v1/consumers/show').send({ from: 'start' })
    await world.api('get', '/v1/consumers/show/events').expect(200)
    examples = {
      roomId: 'show',
      name: 'show',
      q: 'show',
      account: 'anna',
      person: 'anna',
      step: 'hour',
      slug: 'not-found',
      type: 'OwnerChanged',
      version: '1',
      from: String(start),
      to: String(start + 120_000),
      operationId: operation.operationId,
      eventId: operation.confirmation.eventId,
    }
  })
  afterEach(() => void vi.restoreAllMocks())
  afterAll(() => world.close())

  /** Restarts the service without its derived files. The read models stay empty until `release` is called. */
  const restartWithout = async (...tokens: symbol[]) => {
    const createApp = NestFactory.create.bind(NestFactory)
    const readModels: RoomIndex[] = []
    const spy = vi.spyOn(NestFactory, 'create').mockImplementation(async (...args) => {
      const app = await createApp(...args)
      for (const token of tokens) {
        readModels.push(app.get(token))
        vi.spyOn(readModels.at(-1)!, 'start').mockResolvedValueOnce()
      }
      return app
    })
    await world.restart({}, () => rm(join(world.directory, 'derived'), { recursive: true }))
    spy.mockRestore()
    const release = () => Promise.all(readModels.map((model) => model.start().then(() => model.catchUp(120_000))))
    return { roomIndex: readModels[0]!, readModels, release }
  }

  /** Returns one request for each GET operation and format. */
  const listRequests = () =>
    Object.entries(paths).flatMap(([path, { get }]) => {
      if (!get) {
        return []
      }
      const { operationId, parameters } = get
      const required = parameters
        .filter((parameter) => parameter.in === 'query' && parameter.required)
        .map(({ name }) => [name, examples[name]])
      if (operationId === 'proveConsistency') {
        required.push(['from', '1'], ['to', '2'])
      }
      const formats = parameters.find(({ name }) => name === 'format')?.schema.enum ?? [undefined]
      return formats.map((format) => {
        const query = new URLSearchParams(format ? [...required, ['format', format]] : required)
        return { operationId, url: `${path.replaceAll(/\{(\w+)\}/g, (_, name) => examples[name] ?? 'unknown')}?${query}` }
      })
    })

  /** The event stream never ends, so it is read up to the second destroy, which is the ledger's last fact. */
  const readEventStream = async (response: Response): Promise<string> => {
    let text = ''
    for await (const chunk of response.body!.pipeThrough(new TextDecoderStream())) {
      text += chunk
      const [upToLastFact] = /^(.*?event: room-ledger.RoomDestroyed){2}/s.exec(text) ?? []
      if (upToLastFact) {
        return upToLastFact
      }
    }
    return text
  }

  const readText = async (response: Response): Promise<string> => {
    if (response.headers.get('Content-Type') !== 'application/zip') {
      return response.text()
    }
    const entries = await new ZipReader(new BlobReader(await response.blob())).getEntries()
    return (await Promise.all(entries.filter((entry) => !entry.directory).map((entry) => entry.getData(new TextWriter())))).join()
  }

  const call = async ({ operationId, url }: { operationId: string; url: string }) => {
    const response = await fetch(world.url + url, { headers: { Authorization: `Bearer ${world.secret}` } })
    const text = operationId === 'streamEvents' ? await readEventStream(response) : await readText(response)
    const { status, headers } = response
    const isFlagged = status === 503 ? headers.has('Retry-After') : /"indexLag":[1-9]/.test(text)
    // Audit requests extend the log, so their responses are compared by the room data that they contain.
    const isGrowing = /^(exportEvents|getEvidence|getReport|findOwner|proveInclusion|getLatestCheckpoint|listCheckpoints)$/.test(
      operationId,
    )
    const content = isGrowing ? text.match(/\b(carla|RoomCreated|RoomDestroyed)\b/g) : text
    return { url, status, isFlagged, content: status === 200 && !selfReports.includes(operationId) ? content : undefined }
  }

  it.each([
    ['alone', [ROOM_INDEX]],
    ['together with the audit log', [ROOM_INDEX, AUDIT_LOG]],
  ])('%s, every GET operation is complete, marked, or a 503, in every format', async (_, tokens) => {
    const { release } = await restartWithout(...tokens)
    const requests = listRequests()

    // The requests wait for the read models together. One that meets the limit on concurrent downloads is repeated.
    const earlyResponses = await Promise.all(
      requests.map((request) =>
        eventually(
          () => call(request),
          ({ status }) => status !== 429,
        ),
      ),
    )
    await release()

    for (const [index, request] of requests.entries()) {
      const [early, complete] = [earlyResponses[index]!, await call(request)]
      expect.soft(complete, request.url).toMatchObject({ isFlagged: false, status: expect.toBeOneOf([200, 404]) })
      expect.soft(early.isFlagged ? complete : early).toEqual(complete)
    }
    expect(earlyResponses.filter(({ isFlagged }) => isFlagged).length).toBeGreaterThan(10)
  })

  it.each([
    ['/v1/operations/', 'operationId', ROOM_INDEX],
    ['/v1/audit/events/', 'eventId', AUDIT_LOG],
    ['/v1/audit/proofs/inclusion?eventId=', 'eventId', AUDIT_LOG],
  ])("the lookup %s{%s} waits only for the rest of the request's deadline", async (path, idName, token) => {
    const { readModels, release } = await restartWithout(token)
    const catchUp = vi.spyOn(readModels[0]!, 'catchUp')
    let firstDeadline: Deadline | undefined
    const readRemainingMs = (deadline: Deadline) => (deadline === (firstDeadline ??= deadline) ? 37 : 1)
    const remainingMs = vi.spyOn(Deadline.prototype, 'remainingMs', 'get').mockImplementation(function (this: Deadline) {
      return readRemainingMs(this)
    })

    await world.api('get', path + examples[idName]).expect(503)

    expect(catchUp).toHaveBeenCalledWith(37)
    remainingMs.mockRestore()
    await release()
    await world.api('get', path + examples[idName]).expect(200)
  })

  it('marks a result even if the index catches up before the response is sent', async () => {
    const { roomIndex } = await restartWithout(ROOM_INDEX)
    const { listBroadcasts } = roomIndex
    vi.spyOn(roomIndex, 'listBroadcasts').mockImplementationOnce((...args) => {
      const page = listBroadcasts(...args)
      vi.spyOn(roomIndex, 'status').mockReturnValue({ position: 1_000_000n, caughtUp: true })
      return page
    })

    const { body } = await world.api('get', '/v1/broadcasts').expect(200)

    expect(body).toMatchObject({ items: [], indexLag: expect.any(Number) })
  })

  it('withholds counts, summaries, and series, and serves a waiting request once the index is complete', async () => {
    const { release } = await restartWithout(ROOM_INDEX)
    const totals = [
      ...['rooms', 'operations', 'broadcasts', 'owner-changes'].map((list) => `${list}?count=true`),
      'broadcasts/summary',
      `broadcasts/series?step=hour&from=${start}&to=${start + 120_000}`,
    ]
    await Promise.all(totals.map((path) => world.api('get', `/v1/${path}`).expect(503).expect('Retry-After', '1')))

    const [{ body }] = await Promise.all([world.api('get', '/v1/rooms?count=true').expect(200), release()])

    expect(body.total).toBe(1)
  })

  it('does not confirm a cached page that was marked, and keeps the length of a HEAD response correct', async () => {
    const { release } = await restartWithout(ROOM_INDEX)
    const { headers } = await world.api('get', '/v1/rooms?owner=nobody').expect(200)
    const head = await fetch(`${world.url}/v1/rooms?owner=nobody`, { method: 'HEAD', headers: { Authorization: `Bearer ${world.secret}` } })
    await release()

    expect(head.headers.get('Content-Length')).toBe(headers['content-length'])
    const { body } = await world.api('get', '/v1/rooms?owner=nobody').set('If-None-Match', headers['etag']!).expect(200)
    expect(body).toEqual({ items: [], nextCursor: null, coverageGaps: expect.any(Object) })
  })

  it('breaks off a download if a rebuild starts while its rows are read', async () => {
    const { roomIndex, release } = await restartWithout(ROOM_INDEX)
    await release()
    const { listBroadcasts } = roomIndex
    vi.spyOn(roomIndex, 'listBroadcasts')
      .mockImplementationOnce(() => listBroadcasts({ limit: 1 }))
      .mockImplementationOnce(() => {
        vi.spyOn(roomIndex, 'position').mockReturnValue(-1n)
        return { items: [], nextCursor: null }
      })

    await expect(world.api('get', '/v1/broadcasts?format=csv')).rejects.toMatchObject({ code: 'ECONNRESET' })
  })
})
