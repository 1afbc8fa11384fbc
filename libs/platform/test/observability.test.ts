import { Controller, Get, Inject, Param, Query } from '@nestjs/common'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import {
  registerCounter,
  registerGauge,
  registerLabeledGauge,
  LOGGER,
  Public,
  toRedactedPath,
  type HealthCheck,
  type Logger,
} from '../src/index.js'
import { metricsRegistry } from '../src/observability/instruments.js'
import { startApp, type RunningApp } from './support/app.js'

const secret = 'hunter2'

@Controller('callbacks/live')
@Public()
class CallbackLikeController {
  constructor(@Inject(LOGGER) private readonly logger: Logger) {}

  @Get(':pathSecret') receive(@Param('pathSecret') pathSecret: string, @Query() _query: object) {
    const { logger } = this
    logger.info('plain words')
    logger.warn({
      authorization: secret,
      headers: { authorization: secret, cookie: secret, 'set-cookie': secret },
      request: { query: { usersig: secret, Sign: secret, token: secret } },
      settings: { live: { secretKey: secret } },
      live: { callbackTokens: [secret], callbackPathSecret: pathSecret },
    })
    logger.error({ err: Object.assign(new Error(`POST /v4/x?usersig=${secret}&sdkappid=1 failed`), { config: { key: secret } }) })
    return 'ok'
  }
}

@Controller('v1/broken')
@Public()
class BrokenController {
  @Get() get(): never {
    throw new Error('a defect')
  }
}

describe('the log', () => {
  let testApp: RunningApp
  beforeAll(async () => void (testApp = await startApp({ controllers: [CallbackLikeController, BrokenController] })))
  afterAll(() => testApp.app.close())

  it('redacts secrets in the path, query string, headers, and logged objects', async () => {
    const response = await testApp.http
      .get(`/callbacks/live/${secret}?Sign=${secret}&usersig=${secret}`)
      .set('Authorization', `Bearer ${secret}`)
      .set('Cookie', secret)
    expect(response.status).toBe(200)
    expect(testApp.logText()).toContain('plain words')
    expect(testApp.logText()).toContain('"path":"/callbacks/live/…"')
    expect(testApp.logText()).toContain('sdkappid=1 failed')
    expect(testApp.logText()).not.toContain(secret)
  })

  it("uses the client's request ID if it is valid, and generates one otherwise", async () => {
    const response = await testApp.http.get('/v1/things').set('X-Request-Id', 'trace-1:a.b_c')
    expect(response.headers['x-request-id']).toBe('trace-1:a.b_c')
    expect(testApp.logText()).toContain('trace-1:a.b_c')
    for (const invalidId of ['a b', 'x'.repeat(65), '"quoted"', 'a/b']) {
      const id = (await testApp.http.get('/v1/things').set('X-Request-Id', invalidId)).headers['x-request-id']
      expect(id).toMatch(/^[0-9a-f-]{36}$/)
    }
    expect((await testApp.http.get('/nowhere')).headers['x-request-id']).toMatch(/^[0-9a-f-]{36}$/)
  })

  it('logs a 500 response at error level and a successful response at debug level', async () => {
    await testApp.http.get('/v1/things').expect(200)
    await testApp.http.get('/v1/broken').expect(500)
    const requests = testApp.logEntries().filter(({ msg }) => /^request (completed|errored)$/.test(String(msg)))
    expect(requests.slice(-2)).toMatchObject([
      { level: 20, msg: 'request completed', res: { statusCode: 200 } },
      { level: 50, msg: 'request errored', res: { statusCode: 500 } },
    ])
  })

  it('never contains request bodies', async () => {
    await testApp.http.post('/v1/things').send({ name: 'Wilma' })
    await testApp.http.post('/v1/things').send({ name: 'Wilma', nonsense: 'Wilma' })
    expect(testApp.logText()).not.toContain('Wilma')
  })
})

describe('a log line', () => {
  let testApp: RunningApp
  beforeAll(async () => void (testApp = await startApp()))
  afterAll(() => testApp.app.close())

  it.each([
    ['a line break', '\n'],
    ['a carriage return', '\r'],
    ['an escape sequence', '\u001b[2J'],
    ['an 8-bit escape sequence', '\u009b2J'],
    ['a next-line character', '\u0085'],
    ['a line separator', '\u2028'],
    ['a paragraph separator', '\u2029'],
    ['a right-to-left override', '\u202e'],
    ['a right-to-left isolate', '\u2067'],
    ['DEL', '\u007f'],
    ['NUL', '\0'],
  ])('escapes %s in every field without losing data or breaking the line', (_, char) => {
    const injectedText = `a${char}{"level":60,"msg":"evil"}`
    const before = testApp.logEntries().length
    const logger = testApp.app.get<Logger>(LOGGER)
    logger.info(injectedText)
    logger.warn({ [injectedText]: injectedText, list: [injectedText], deep: { [injectedText]: { evil: injectedText } } }, injectedText)
    logger.error(
      { err: Object.assign(new Error(injectedText), { name: injectedText, code: injectedText, stack: injectedText }) },
      injectedText,
    )
    const newEntries = testApp.logEntries().slice(before)
    expect(newEntries).toHaveLength(3)
    expect(newEntries.map(({ level }) => level)).toEqual([30, 40, 50])
    expect(newEntries[0]).toMatchObject({ msg: injectedText })
    expect(newEntries[1]).toMatchObject({
      [injectedText]: injectedText,
      list: [injectedText],
      deep: { [injectedText]: { evil: injectedText } },
    })
    expect(newEntries[2]).toMatchObject({ err: { message: injectedText, code: injectedText } })
    expect(testApp.logText().replaceAll('\n', '')).not.toMatch(/[\p{Cc}\p{Zl}\p{Zp}\u202a-\u202e\u2066-\u2069]/u)
    expect(testApp.logText().split('\n')).toHaveLength(testApp.logEntries().length + 1)
  })
})

describe('toRedactedPath', () => {
  it.each([
    ['/v1/rooms?q=a', '/v1/rooms'],
    ['/callbacks/live?Sign=a', '/callbacks/live'],
    ['/callbacks/live/secret', '/callbacks/live/…'],
    ['/callbacks/live/secret/more?x', '/callbacks/live/…'],
    ['/callbacks/%6Cive/secret', '/callbacks/…'],
    ['/%63allbacks/live/secret', '/…'],
    ['/v1/rooms/a%2Fb', '/v1/rooms/a%2Fb'],
  ])('converts %s to %s', (url, path) => {
    expect(toRedactedPath(url)).toBe(path)
  })
})

describe('the metrics endpoint', () => {
  let testApp: RunningApp
  beforeAll(async () => void (testApp = await startApp()))
  afterAll(() => testApp.app.close())

  it('counts requests by route pattern, without using IDs or unknown paths as labels', async () => {
    // Test files share a process, so an earlier file may have counted requests to the same route.
    metricsRegistry.resetMetrics()
    await testApp.http.put('/v1/things/some-id')
    await testApp.http.put('/v1/things/other-id')
    await testApp.http.get('/nowhere/at-all')
    const { text, headers } = await testApp.http.get('/metrics')
    expect(headers['content-type']).toMatch(/^text\/plain; version=/)
    expect(text).toContain('http_requests_total{method="PUT",route="/v1/things/:id",status="200"} 2')
    expect(text).toContain('http_request_duration_seconds_count{method="PUT",route="/v1/things/:id",status="200"} 2')
    expect(text).toMatch(/http_requests_total\{method="GET",route="none",status="404"\} \d/)
    expect(text).toContain('process_cpu_seconds_total')
    expect(text).not.toMatch(/some-id|at-all/)
  })

  it('includes registered counters and gauges', async () => {
    registerCounter('test_facts_total', 'Facts', ['kind']).inc({ kind: 'created' }, 3)
    registerGauge('test_lag_events', 'Lag', () => Promise.resolve(7))
    const { text } = await testApp.http.get('/metrics')
    expect(text).toContain('test_facts_total{kind="created"} 3')
    expect(text).toContain('test_lag_events 7')
  })

  it('exports one line per label value, and replaces a gauge when its name is registered again', async () => {
    const createCollector = (value: number) => async () => [
      { labels: { part: 'one' }, value },
      { labels: { part: 'two' }, value: 0 },
    ]
    registerLabeledGauge('test_parts', 'Parts', ['part'], createCollector(3))
    registerLabeledGauge('test_parts', 'Parts', ['part'], createCollector(4))
    const { text } = await testApp.http.get('/metrics')
    expect(text.match(/^test_parts.*$/gm)).toEqual(['test_parts{part="one"} 4', 'test_parts{part="two"} 0'])
  })

  it('omits a gauge that fails or times out, without blocking the scrape or reporting a stale value', async () => {
    let isUnavailable = false
    registerGauge('test_failing', 'Fails', () => (isUnavailable ? Promise.reject(new Error('away')) : 5))
    registerLabeledGauge('test_hanging', 'Hangs', ['part'], () =>
      isUnavailable ? new Promise(() => undefined) : Promise.resolve([{ labels: { part: 'a' }, value: 1 }]),
    )
    expect((await testApp.http.get('/metrics')).text).toMatch(/^test_failing 5$[^]*^test_hanging\{part="a"\} 1$/m)
    isUnavailable = true
    const { status, text } = await testApp.http.get('/metrics')
    expect(status).toBe(200)
    expect(text).not.toMatch(/^test_(failing|hanging)/m)
    expect(text).toContain('process_cpu_seconds_total')
  })
})

describe('the readiness endpoint', () => {
  const healthyCheck: HealthCheck = { name: 'store', check: () => Promise.resolve({ ok: true, detail: { engine: 'sqlite' } }) }
  const checkReadiness = async (...checks: HealthCheck[]) => {
    const { app, http, logText } = await startApp({ checks })
    const [response, livenessResponse] = [await http.get('/health/ready'), await http.get('/health/live')]
    await app.close()
    expect(livenessResponse.status).toBe(200)
    return { response, logText: logText() }
  }

  it('reports ready, with details, if all checks pass', async () => {
    const { response } = await checkReadiness(healthyCheck)
    expect([response.status, response.body.details]).toEqual([200, { store: { engine: 'sqlite', status: 'up' } }])
  })

  it('returns 503 with the name of the failing check, while the liveness endpoint still succeeds', async () => {
    const { response } = await checkReadiness(healthyCheck, {
      name: 'projections',
      check: () => Promise.resolve({ ok: false, detail: { lag: 9 } }),
    })
    expect([response.status, response.body.type, response.headers['retry-after']]).toEqual([503, '/problems/not-ready', '1'])
    expect(response.body.errors).toEqual({ projections: ['is down: {"lag":9}'] })
  })

  it('responds with 503 if a check throws, and reveals the error only in the log', async () => {
    const { response, logText } = await checkReadiness({ name: 'store', check: () => Promise.reject(new Error('esdb://admin@host')) })
    expect([response.status, Object.keys(response.body.errors)]).toEqual([503, ['store']])
    expect(response.text).not.toContain('esdb')
    expect(logText).toContain('"message":"esdb://[redacted]"')
    expect(logText).not.toContain('admin@host')
  })

  it('stays ready if an informational check fails, and reports the failure', async () => {
    const { response } = await checkReadiness(healthyCheck, {
      name: 'vendor',
      informational: true,
      check: () => Promise.resolve({ ok: false, detail: { status: 'red' } }),
    })
    expect([response.status, response.body.details.vendor]).toEqual([200, { reachable: false, status: 'up' }])
  })

  it("copies a health check's state field to the top level of the response", async () => {
    const check = () => Promise.resolve({ ok: false, detail: { state: 'held' } })
    const { response } = await checkReadiness(healthyCheck, { name: 'drift', informational: true, check })
    expect([response.status, response.body]).toMatchObject([200, { status: 'ok', drift: 'held', details: { drift: { state: 'held' } } }])
  })

  it("preserves `this` when calling a health check's method", async () => {
    class Check {
      readonly name = 'object'
      readonly ok = true
      check = function (this: Check) {
        return Promise.resolve({ ok: this.ok, detail: {} })
      }
    }
    expect((await checkReadiness(new Check())).response.status).toBe(200)
  })
})
