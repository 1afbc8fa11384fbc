import * as fc from 'fast-check'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { maxBodyBytes } from '../src/index.js'
import { findJsonViolation } from '../src/http/json-violations.js'
import { isPrototypeKey } from '../src/http/prototype-keys.js'
import { startApp, type RunningApp } from './support/app.js'
import { scaleCaseCount } from '../../../test/support/runner/random-cases.js'

describe('request body parsing', () => {
  let testApp: RunningApp
  beforeAll(async () => {
    testApp = await startApp()
    await testApp.app.listen(0, '127.0.0.1')
  })
  afterAll(() => testApp.app.close())

  const send = (body: string | Buffer, type = 'application/json', path = '/v1/things') =>
    testApp.http
      .post(path)
      .set('Content-Type', type)
      .serialize((payload: unknown) => payload as string)
      .send(body)

  it.each(['application/json', 'application/json; charset=utf-8', 'Application/JSON', 'application/merge-patch+json'])(
    'parses a body with the content type %s',
    async (type) => {
      const response = await send('\uFEFF{"name":"Zoë","count":12}', type)
      expect([response.status, response.body]).toEqual([201, { name: 'Zoë', count: 12 }])
    },
  )

  it.each(['text/plain', 'application/x-www-form-urlencoded', 'application/jsonp', 'text/json', 'application/xml', ''])(
    'rejects the content type %j with 415',
    async (type) => {
      const response = await send('{"name":"a"}', type)
      expect([response.status, response.body.type]).toEqual([415, '/problems/unsupported-media-type'])
    },
  )

  it('rejects a compressed body with 415', async () => {
    const response = await send('{"name":"a"}').set('Content-Encoding', 'gzip')
    expect(response.status).toBe(415)
  })

  it.each<[string | Buffer, string]>([
    ['', 'body'],
    ['{"name":', 'body'],
    ['{"name":"a"} {}', 'body'],
    ["{'name':'a'}", 'body'],
    ['[]', 'body'],
    ['[{"name":"a"}]', 'body'],
    ['null', 'body'],
    ['"name"', 'body'],
    ['7', 'body'],
    [Buffer.from([...Buffer.from('{"name":"'), 0xc3, 0x28, ...Buffer.from('"}')]), 'body'],
    [Buffer.from('{"name":"a"}', 'utf16le'), 'body'],
    ['{"name":"a","name":"b"}', 'name'],
    ['{"name":"a","name":"a"}', 'name'],
    ['{"name":"a","na\\u006de":"a"}', 'name'],
    ['{"name":"a","inner":{"size":1,"size":1}}', 'inner.size'],
    ['{"name":"a","count":144115216631667826}', 'count'],
    ['{"name":"a","count":9007199254740993.0}', 'count'],
    ['{"name":"a","count":1e400}', 'count'],
    ['{"name":"a","count":0.12345678901234567890}', 'count'],
    ['{"name":"a","inner":{"sizes":[1,[2,9007199254740993]]}}', 'inner.sizes[1][1]'],
    ['{"name":"\\ud800"}', 'name'],
    ['{"name":"a","__proto__":{"count":1}}', '__proto__'],
    ['{"name":"a","\\u005f_proto__":{"count":1}}', '__proto__'],
    ['{"name":"a","constructor":{"prototype":{"count":1}}}', 'constructor'],
    ['{"name":"a","prototype":{"count":1}}', 'prototype'],
    ['{"name":"a","inner":{"size":1,"prototype":2}}', 'inner.prototype'],
    ['{"name":"a","toString":1}', 'toString'],
    ['{"name":"a","inner":{"size":1,"valueOf":2}}', 'inner.valueOf'],
    ['{"name":"a","colour":"red"}', 'colour'],
    ['{"name":"a","inner":{"size":1,"colour":2}}', 'inner.colour'],
    ['{"name":"a","inner":{"size":"1"}}', 'inner.size'],
    ['{"name":"a","inner":null}', 'inner'],
    ['{"name":null}', 'name'],
    ['{"name":"a","count":null}', 'count'],
    ['{"name":"a","count":"1"}', 'count'],
    ['{"name":7}', 'name'],
    ['{"name":"ééééé"}', 'name'],
    ['{"name":"a\\u0000b"}', 'name'],
    ['{"name":"a\\nb"}', 'name'],
    ['{}', 'name'],
  ])('rejects the body %s with a 400 error that mentions %s', async (body, field) => {
    const response = await send(body)
    expect([response.status, response.body.type]).toEqual([400, '/problems/invalid-request'])
    expect(Object.keys(response.body.errors)).toEqual([field])
    expect(({} as { count?: number }).count).toBeUndefined()
  })

  it('lists every invalid field', async () => {
    const { body } = await send('{"name":7,"count":"1","colour":1}')
    expect(Object.keys(body.errors).toSorted()).toEqual(['colour', 'count', 'name'])
  })

  it.each([
    ['{}', { name: ['name is required'] }],
    ['{"name":"a","inner":{}}', { 'inner.size': ['inner.size is required'] }],
    ['{"count":1,"inner":{"size":"1"}}', { name: ['name is required'], 'inner.size': ['size must be an integer number'] }],
  ])('reports only a "required" error for each missing field in the body %s', async (body, errors) => {
    const response = await send(body)
    expect(response.body).toMatchObject({ detail: `${Object.values(errors)[0]![0]}.`, errors })
  })

  it.each([
    ['{"name":null}', 'name', 'name must not be null. Omit the field, or send a value'],
    ['{"name":"a","count":null}', 'count', 'count must not be null. Omit the field, or send a value'],
    ['{"name":"a","inner":{"size":null}}', 'inner.size', 'inner.size must not be null. Omit the field, or send a value'],
    ['{"name":"a","other":null}', 'other', 'other is not recognized'],
  ])('says what to do about the null in %s', async (text, field, message) => {
    expect((await send(text)).body.errors).toEqual({ [field]: [message] })
  })

  it('accepts a string that contains JSON syntax', async () => {
    const response = await send('{"name":"{\\"a\\",:"}')
    expect([response.status, response.body]).toEqual([201, { name: '{"a",:' }])
  })

  it.each([
    ['arrays', '['.repeat(100_000) + ']'.repeat(100_000)],
    ['objects', '{"a":'.repeat(30_000) + '1' + '}'.repeat(30_000)],
  ])('rejects deeply nested %s with 400 instead of overflowing the stack', async (_, nested) => {
    const response = await send(`{"name":"a","inner":${nested}}`)
    expect([response.status, response.body.detail.includes('deeper than 32')]).toEqual([400, true])
  })

  it('returns 413 for a body one byte over the size limit, with or without Content-Length', async () => {
    const buildBody = (bytes: number): string => `{"name":"a"${' '.repeat(bytes - 12)}}`
    expect((await send(buildBody(maxBodyBytes))).status).toBe(201)
    const responseWithLength = await send(buildBody(maxBodyBytes + 1))
    expect([responseWithLength.status, responseWithLength.body.type]).toEqual([413, '/problems/payload-too-large'])
    // A streamed body has no Content-Length.
    const chunkedResponse = await fetch(`${await testApp.app.getUrl()}/v1/things`, {
      method: 'POST',
      headers: { 'Content-Type': 'application/json' },
      body: new Blob([buildBody(maxBodyBytes + 1)]).stream(),
      duplex: 'half',
    })
    expect([chunkedResponse.status, await chunkedResponse.json()]).toEqual([
      413,
      expect.objectContaining({ type: '/problems/payload-too-large' }),
    ])
  })

  it('returns 400 for a missing body only if the route requires one', async () => {
    expect((await testApp.http.put('/v1/things/a').set('Content-Type', 'application/json')).status).toBe(200)
    const response = await testApp.http.patch('/v1/things/a')
    expect([response.status, response.body.errors]).toEqual([400, { body: ['is required'] }])
    expect((await testApp.http.patch('/v1/things/a').send({})).body).toEqual({ id: 'a' })
  })

  it('accepts arbitrary JSON.stringify output, but rejects duplicate keys', async () => {
    const key = fc.string().filter((name) => !isPrototypeKey(name))
    const { tree } = fc.letrec((tie) => ({
      leaf: fc.oneof(
        fc.string({ unit: 'binary' }),
        fc.integer(),
        fc.boolean(),
        fc.constant(null),
        fc.double({ noNaN: true, noDefaultInfinity: true, min: -1e9, max: 1e9 }),
      ),
      tree: fc.oneof(
        { maxDepth: 4 },
        tie('leaf'),
        fc.array(tie('tree'), { maxLength: 4 }),
        fc.dictionary(key, tie('tree'), { maxKeys: 4 }),
      ),
    }))
    await fc.assert(
      fc.property(fc.dictionary(key, tree), key, tree, (object, name, value) => {
        expect(findJsonViolation(JSON.stringify(object))).toBeUndefined()
        const member = `${JSON.stringify(name)}:${JSON.stringify(value)}`
        expect(findJsonViolation(`[${JSON.stringify(object)},{${member},"\\u0000other":[{}],${member}}]`)?.message).toBe(
          'appears more than once',
        )
      }),
      { numRuns: scaleCaseCount(1000) },
    )
  })
})

describe('query string parsing', () => {
  let testApp: RunningApp
  beforeAll(async () => void (testApp = await startApp()))
  afterAll(() => testApp.app.close())

  it('passes known parameters through as strings', async () => {
    expect((await testApp.http.get('/v1/things?q=12')).body).toEqual({ q: '12' })
  })

  it.each(['', '%20', '+%09'])('treats the blank parameter q=%s as absent', async (blank) => {
    expect((await testApp.http.get(`/v1/things?q=${blank}`).expect(200)).body).toEqual({})
  })

  it.each(['q=1&q=1', 'q=1&%71=2', 'q=1&x=1&q='])('rejects the repeated parameter in %s with 400', async (query) => {
    const response = await testApp.http.get(`/v1/things?${query}`)
    expect([response.status, response.body.errors]).toEqual([400, { q: ['appears more than once'] }])
  })

  it.each([
    ['Q=1', 'Q'],
    ['colour=red', 'colour'],
    ['q[a]=1', 'q[a]'],
    ['constructor=1', 'constructor'],
    ['__proto__=1', '__proto__'],
    ['prototype=1', 'prototype'],
    ['toString=1', 'toString'],
  ])('rejects the query string %s with a 400 error that mentions %s', async (query, name) => {
    const response = await testApp.http.get(`/v1/things?${query}`)
    expect([response.status, Object.keys(response.body.errors)]).toEqual([400, [name]])
  })
})
