import { execFileSync } from 'node:child_process'
import { createReadStream, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Command as Program } from 'commander'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createProgram } from '../../apps/cli/src/program.js'
import { createSandbox, readSandboxSettings, type Sandbox } from '../../apps/sandbox/src/index.js'
import { startService, type RunningService } from '../../apps/service/src/startup/start.js'
import { readExportLines, createTrustedKeyLookup, verifyExport } from '#audit/export/verify'
import { readSettings, SettingsError } from '#platform/settings'
import { eventually } from '../support/eventually.js'
import { filesWith } from '../support/files-with.js'
import type { Answer } from './a-day.js'
import { answerBreaks, apiBreaks, commandBreaks, formOf, inline, metricBreaks, missing, schemaBreaks } from './compare.js'
import type { Command, Metric, Schema } from './compare.js'
import { erasedAccount, expiredRoomId } from './erased-data.js'
import { metricsIn } from './metrics-in.js'

interface Offered {
  readonly settings: readonly string[]
  readonly commands: Readonly<Record<string, Command>>
  readonly metrics: Readonly<Record<string, Metric>>
  readonly schemas: Readonly<Record<string, Schema>>
}

/** What a release said wrongly, and today's version says right: add a line for a correction, and only for that. */
const corrections = [
  // The description of 9db1f1e: it never answered 201, took whole numbers only, and measured no time of a check.
  /^post \/v1\/rooms never answers 201$/,
  /category\[\] was number and is integer$/,
  /^get \/health\/ready .*responseTime is gone$/,
  // A change that only a look at the vendor shows: its moment has bounds, and who came before is not known.
  /\/owners.*\.(since|until|from) was "[^"]+" and is null$/,
  /\/owners.*\.link was "continuous" and is "gap"$/,
  /\/owners.*\.continuous was true and is false$/,
  // The newest come first.
  /^\/v1\/audit\/anomalies\?limit=1\.answer\.items\[0\]/,
]
const uncorrected = (breaks: readonly string[]): readonly string[] => breaks.filter((found) => !corrections.some((one) => one.test(found)))

/** Each release, unpacked: `add-release.ts` says what is in it. */
const releases = readdirSync(import.meta.dirname)
  .filter((name) => name.endsWith('.tgz'))
  .map((name) => {
    const home = mkdtempSync(join(tmpdir(), 'room-ledger-released-'))
    execFileSync('tar', ['-xzf', join(import.meta.dirname, name), '-C', home])
    const read = <Content>(file: string): Content => JSON.parse(readFileSync(join(home, file), 'utf8')) as Content
    return { release: name.replace('.tgz', ''), home, read, offered: read<Offered>('offered.json') }
  })
afterAll(() => releases.forEach(({ home }) => rmSync(home, { recursive: true })))

const apiToday = JSON.parse(readFileSync('docs/openapi.json', 'utf8')) as Schema
const schemasToday = JSON.parse(readFileSync('libs/feed/src/event-schemas.json', 'utf8')) as Offered['schemas']

const eventBreaks = (before: Offered['schemas'], after: Offered['schemas']): readonly string[] =>
  Object.entries(before).flatMap(([name, schema]) => schemaBreaks(inline(schema) as Schema, inline(after[name]) as Schema, 'answer', name))

/** The command line of today, as the program itself declares it. */
const commandsToday = ((): Offered['commands'] => {
  const describeAll = (command: Program, path: readonly string[]): [string, Command][] => {
    const options = command.options.map(({ flags }) => flags)
    const mandatory = command.options.filter((option) => option.mandatory).map(({ flags }) => flags.split(' ')[0]!)
    const given = command.registeredArguments.map((one) => (one.required ? `<${one.name()}>` : `[${one.name()}]`)).join(' ')
    const below = command.commands.flatMap((one) => describeAll(one, [...path, one.name()]))
    return [[path.join(' '), { arguments: given, options, mandatory }], ...below]
  }
  return Object.fromEntries(describeAll(createProgram(), []))
})()

/** Names that today's programs look up. */
const settingsToday = (): readonly string[] => {
  const asked = new Set<string>()
  const env = new Proxy({}, { get: (_, name) => void asked.add(String(name)) })
  readSandboxSettings(env)
  return [...asked, ...readSettings({}).known]
}

describe.each(releases)('what release $release offered', ({ read, offered }) => {
  it('given its routes, parameters and answers, then today’s API has them', () => {
    expect(uncorrected(apiBreaks(read('openapi.json'), apiToday))).toEqual([])
  })

  it('given its event schemas, then events of today fit them', () => {
    expect(eventBreaks(offered.schemas, schemasToday)).toEqual([])
  })

  it('given its command line, then today’s takes it', () => {
    expect(commandBreaks(offered.commands, commandsToday)).toEqual([])
  })

  it('given its settings, then today’s version reads them', () => {
    expect(missing(offered.settings, settingsToday())).toEqual([])
  })
})

describe('a comparison of releases', () => {
  const { offered, read } = releases.at(-1)!
  /** The text of what is offered, changed in one place. */
  const changed = <Value>(value: Value, from: string | RegExp, to: string): Value => {
    const text = JSON.stringify(value)
    expect(text).toMatch(from)
    return JSON.parse(text.replace(from, to)) as Value
  }
  const api = (from: string | RegExp, to: string) => apiBreaks(apiToday, changed(apiToday, from, to))

  it.each<[string, () => readonly unknown[]]>([
    ['a field of an answer is gone', () => api('"destroyCause":{"type"', '"cause":{"type"')],
    ['a field of an answer has another type', () => api('"destroyCause":{"type":["string","null"]', '"destroyCause":{"type":["integer"]')],
    ['a field of a body is gone', () => api(/"newOwner":\{"type"/, '"owner":{"type"')],
    ['a body needs a new field', () => api('"required":["newOwner"]', '"required":["newOwner","reason"]')],
    ['a value is gone', () => api('"enum":["active","destroyed"]', '"enum":["active"]')],
    ['a parameter is gone', () => api('"name":"updatedSince"', '"name":"changedSince"')],
    ['a route is gone', () => api('"/v1/rooms/{roomId}/owners"', '"/v1/rooms/{roomId}/owner-trail"')],
    ['a field of an event is gone', () => eventBreaks(schemasToday, changed(schemasToday, '"from":{"type"', '"before":{"type"'))],
    ['a flag is gone', () => commandBreaks(offered.commands, changed(offered.commands, '"--bom",', ''))],
    ['a flag takes a value', () => commandBreaks(offered.commands, changed(offered.commands, '--bom', '--bom <mark>'))],
    ['a setting is gone', () => missing(offered.settings, changed(offered.settings, '"REQUIRE_REASON",', ''))],
    ['a metric is gone', () => metricBreaks(offered.metrics, changed(offered.metrics, 'live_callbacks_total', 'callbacks_total'))],
    ['a field of stored data is gone', () => answerBreaks(read('answers.json'), changed(read('answers.json'), /"life":1,/, ''))],
  ])('given that %s, then it says so', (_, compare) => {
    expect(compare().length).toBeGreaterThan(0)
  })

  it('given that something is new, then it has no complaint', () => {
    expect(api('"properties":{', '"properties":{"new":{"type":"string"},')).toEqual([])
    expect(api('"enum":["active","destroyed"]', '"enum":["active","destroyed","paused"]')).toEqual([])
    expect(commandBreaks(offered.commands, changed(offered.commands, '"--bom",', '"--bom","--new",'))).toEqual([])
  })
})

it('given the verifier where the manual of 965de60 has it, then it verifies an export of that release', () => {
  const { home } = releases.find(({ release }) => release === '965de60')!
  const program = ['libs/audit-export/verify.mjs', join(home, 'export.ndjson'), '--key', join(home, 'key.pem')]
  expect(execFileSync(process.execPath, program, { encoding: 'utf8' })).toMatch(/^Verified/)
})

describe.each(releases)('the data folder of release $release', ({ home, read, offered }) => {
  const kept = join(home, 'kept')
  const earlier = join(home, 'data/room-ledger.db')
  let sandbox: Sandbox
  let service: RunningService
  const start = (more: Record<string, string> = {}): Promise<RunningService> =>
    startService({
      PORT: '0',
      DATA_DIR: kept,
      SANDBOX: 'allow',
      LIVE_BASE_URL: sandbox.url,
      LIVE_SDK_APP_ID: '1400000000',
      LIVE_ADMIN_ACCOUNT: 'administrator',
      LIVE_SECRET_KEY: '00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff',
      LIVE_CALLBACK_TOKEN: 'a-callback-token',
      API_KEYS_FILE: join(kept, 'sandbox-api-keys.json'),
      RECONCILE_RATE: '0',
      LOG_LEVEL: 'fatal',
      ...more,
    })

  beforeAll(async () => {
    sandbox = createSandbox({ stateFile: join(kept, 'sandbox.json') })
    await sandbox.listen(0)
    // Release 9db1f1e kept its ledger apart from DATA_DIR.
    service = await start(existsSync(earlier) ? { EVENT_STORE_URL: `sqlite:${earlier}` } : {})
    await eventually(
      async () => (await ask({ method: 'GET', path: '/v1/projections' })).answer as { items: { caughtUp: boolean }[] },
      ({ items }) => items.every(({ caughtUp }) => caughtUp),
    )
  })
  afterAll(async () => {
    await service.stop()
    await sandbox.close()
  })

  const ask = async ({ method, path, headers, body }: Pick<Answer, 'method' | 'path' | 'headers' | 'body'>) => {
    const key = readFileSync(join(kept, 'sandbox-api-key'), 'utf8').trim()
    const type = body && { 'Content-Type': 'application/json' }
    const response = await fetch(service.url + path, {
      method,
      headers: { Authorization: `Bearer ${key}`, ...type, ...headers },
      ...(body && { body: JSON.stringify(body) }),
    })
    const text = await response.text()
    return { status: response.status, answer: /[/+]json/.test(response.headers.get('Content-Type') ?? '') ? JSON.parse(text) : text }
  }

  it('given what it answered, when the same is asked, then the answer holds all of it', async () => {
    // Ports differ, cursors are opaque, notes and remaining steps are prose, and one kind of anomaly has another name.
    const comparable = (value: unknown): unknown =>
      JSON.parse(
        JSON.stringify(value)
          .replaceAll(/http:\/\/127\.0\.0\.1:\d+/g, '')
          .replaceAll(/"(nextCursor|cursor|position|delivered)":"[^"]*"/g, '"$1":"…"')
          .replaceAll(/"(notes|remaining)":\[[^\]]*\]/g, '"$1":[]')
          .replaceAll('"new-operator"', '"operator-new-to-room"'),
      )
    // Anomalies came by room and time.
    const inOrder = ({ status, answer }: Pick<Answer, 'status' | 'answer'>, path: string): unknown => {
      if (path.split('?')[0] !== '/v1/audit/anomalies') {
        return { status, answer }
      }
      const { items, ...page } = answer as { readonly items: readonly { readonly roomId: string; readonly occurredAt: string }[] }
      return { status, answer: { ...page, items: items.toSorted((a, b) => (a.roomId + a.occurredAt < b.roomId + b.occurredAt ? -1 : 1)) } }
    }
    const breaks: string[] = []
    for (const { status, answer, isPassing, ...question } of read<Answer[]>('answers.json')) {
      const form = (given: Pick<Answer, 'status' | 'answer'>) => (isPassing ? formOf : comparable)(inOrder(given, question.path))
      const found = answerBreaks(form({ status, answer }), form(await ask(question)), question.path)
      breaks.push(...found.filter((one) => !isPassing || !/ (was|is) null/.test(one)))
    }
    expect(uncorrected(breaks)).toEqual([])
  })

  it('does not bring back an erased account or a room that retention emptied', async () => {
    expect((await ask({ method: 'GET', path: `/v1/rooms/live_${erasedAccount}` })).status).toBe(404)
    expect((await ask({ method: 'GET', path: `/v1/rooms/${expiredRoomId}` })).status).toBe(404)
    expect([...filesWith(kept, erasedAccount), ...filesWith(kept, expiredRoomId)]).toEqual([])
  })

  it('given a change in it that nobody reported, then the question who owned the room is answered by the rules of today', async () => {
    const { items } = (await ask({ method: 'GET', path: '/v1/rooms/show/owners' })).answer as {
      items: { to: string; sinceWithin?: { after: string } }[]
    }
    const { to, sinceWithin } = items.find((item) => item.sinceWithin)!
    const at = new Date(Date.parse(sinceWithin!.after) + 1).toISOString()
    expect((await ask({ method: 'GET', path: `/v1/audit/owner?roomId=show&at=${at}` })).answer).toMatchObject({
      owner: null,
      candidates: ['144115216631667826', to],
      sentence: expect.stringContaining('whom nobody reported'),
    })
  })

  it('given its commands with a key, when they are repeated, then they find their operation, and only for the same person', async () => {
    for (const { answer, ...command } of read<Answer[]>('commands.json')) {
      const { operationId } = answer as { operationId: string }
      expect(await ask(command)).toMatchObject({ status: 200, answer: { operationId } })
      expect((await ask({ ...command, headers: { ...command.headers, 'On-Behalf-Of': 'somebody else' } })).status).toBe(422)
    }
  })

  it('given its exports and its last checkpoint, then they verify, and today’s log continues it', async () => {
    const text = (name: string): string => readFileSync(join(home, name), 'utf8')
    const key = createTrustedKeyLookup(text('key.pem'), [], undefined)
    const old = text('checkpoint.txt')
    for (const name of ['export.ndjson', 'export-of-show.ndjson']) {
      const lines = readExportLines(createReadStream(join(home, name)))
      expect(key.ok && (await verifyExport(lines, { trust: key.trust }))).toMatchObject({ ok: true })
    }
    const size = old.split('\n')[1]
    expect(await ask({ method: 'GET', path: `/v1/audit/proofs/consistency?from=${size}&to=${size}` })).toMatchObject({ status: 200 })
  })

  it('given what its sandbox was told, then today’s takes it', async () => {
    for (const { method, path, body } of read<Answer[]>('controls.json')) {
      const headers = { 'Content-Type': 'application/json' }
      const { status } = await fetch(sandbox.url + path, { method, headers, body: JSON.stringify(body) })
      // 409: the vendor would not do it to the room as it is now.
      expect([200, 409]).toContain(status)
    }
  })

  it('given its metrics, then today’s version has them', async () => {
    const { answer } = await ask({ method: 'GET', path: '/metrics' })
    expect(uncorrected(metricBreaks(offered.metrics, metricsIn(answer as string)))).toEqual([])
  })

  it('given its folder, when the settings name no ledger, then none begins beside it', async () => {
    const refused = await start({ EVENT_STORE_URL: `sqlite:${join(home, 'elsewhere.db')}` }).catch((error: unknown) => error)
    expect(refused).toBeInstanceOf(SettingsError)
    expect((refused as Error).message).toMatch(/EVENT_STORE_URL names no ledger yet/)
    expect(existsSync(join(home, 'elsewhere.db'))).toBe(false)
  })
})
