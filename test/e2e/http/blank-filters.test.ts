import { readFileSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

interface Parameter {
  readonly name: string
  readonly in: string
  readonly required?: boolean
}

interface ApiDescription {
  readonly paths: Record<string, { readonly get?: { readonly parameters?: readonly Parameter[] } }>
}

const { paths }: ApiDescription = JSON.parse(readFileSync(new URL('../../../docs/openapi.json', import.meta.url), 'utf8'))
const blankValues = ['', ' ', '\t \n', '\u3000']
const streamPath = '/v1/events/stream'

const routes = Object.entries(paths)
  .map(([path, { get }]) => ({ path, parameters: (get?.parameters ?? []).filter((parameter) => parameter.in === 'query') }))
  .filter(({ path, parameters }) => parameters.length > 0 && path !== streamPath)

describe('a blank query parameter', () => {
  let world: World
  let examples: Record<string, string>

  beforeAll(async () => {
    world = await createWorld()
    const steps = createRoomSteps(world)
    const { body: operation } = await steps.create('blank').set('Prefer', 'wait=10').set('On-Behalf-Of', 'pat').expect(200)
    const { body: destroy } = await steps.destroy('blank').set('Prefer', 'wait=10').expect(200)
    await world.api('put', '/v1/consumers/blank').send({})
    await world.api('get', '/v1/rooms').query({ minPosition: destroy.position }).expect(200)
    await summarize('/v1/audit/export', {})
    const { operationId, confirmation } = operation
    examples = { roomId: 'blank', account: 'anna', person: 'pat', name: 'blank', q: 'blank', operationId, eventId: confirmation.eventId }
  })
  afterAll(() => world.close())

  /** Responses contain the current time, and some lists grow with every read, so this compares whether there are results. */
  const summarize = async (path: string, query: Record<string, string>): Promise<{ status: number; hasResults: boolean }> => {
    const response = await fetch(`${world.url}${path}?${new URLSearchParams(query)}`, {
      headers: { authorization: `Bearer ${world.secret}` },
    })
    const { status } = response
    const text = await response.text()
    const body = /^application\/[\w+-]*\bjson/.test(response.headers.get('content-type') ?? '') ? JSON.parse(text) : {}
    const list: unknown = Array.isArray(body) ? body : body.items
    if (Array.isArray(list)) {
      return { status, hasResults: list.length > 0 }
    }
    return { status, hasResults: response.ok && text.includes('anna') }
  }

  it.each(routes)('is ignored or rejected by GET $path', async ({ path, parameters }) => {
    const url = path.replace(/{(\w+)}/g, (_, name: string) => examples[name]!)
    const requiredQuery = Object.fromEntries(parameters.filter(({ required }) => required).map(({ name }) => [name, examples[name]!]))

    for (const { name, required } of parameters) {
      for (const blank of blankValues) {
        const before = await summarize(url, requiredQuery)
        const actual = await summarize(url, { ...requiredQuery, [name]: blank })
        // A background task, such as signing a checkpoint, may add the first result between two requests.
        const after = await summarize(url, requiredQuery)
        const rejected = { status: 400, hasResults: false }
        const acceptable = required ? [rejected] : [rejected, before, after]
        expect.soft(acceptable, `${name}=${JSON.stringify(blank)}`).toContainEqual(actual)
      }
    }
  })

  it.each(blankValues)('does not filter the event stream (%j)', async (blank) => {
    const query = new URLSearchParams({ after: 'start', roomId: blank })
    const response = await fetch(`${world.url}${streamPath}?${query}`, {
      headers: { authorization: `Bearer ${world.secret}` },
      signal: AbortSignal.timeout(20_000),
    })
    let received = ''
    for await (const chunk of response.body!.pipeThrough(new TextDecoderStream())) {
      received += chunk
      if (received.includes('anna')) {
        break
      }
    }
    expect(received).toContain('anna')
  })

  it('leaves the other filters in effect', async () => {
    const listRooms = async (query: string): Promise<unknown[]> => (await world.api('get', `/v1/rooms?${query}`).expect(200)).body.items
    await eventually(
      () => listRooms('owner=&q=blank'),
      (rooms) => rooms.length === 1,
    )
    expect(await listRooms('owner=&q=no-such-room')).toEqual([])
  })

  it('is still rejected when the route does not support the parameter', async () => {
    await world.api('get', '/v1/rooms?onwer=').expect(400)
  })

  it('does not turn a dry run into a real erasure', async () => {
    const { body } = await world.api('post', '/v1/erasures?dryRun=').send({ account: 'anna', reason: 'Request' }).expect(400)
    expect(Object.keys(body.errors)).toEqual(['dryRun'])
  })

  it('is stored as an empty string when it is the reason parameter of a command', async () => {
    await createRoomSteps(world).prepare('destroy-room', 'blank-reason')
    const { body } = await world.api('delete', '/v1/rooms/blank-reason?reason=')
    expect(body.reason).toBe('')
  })
})
