import { execFileSync } from 'node:child_process'
import { createReadStream, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Command as Program } from 'commander'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { createProgram } from '../../apps/cli/src/program.js'
import { createSandbox, readSandboxSettings, type Sandbox } from '../../apps/sandbox/src/index.js'
import { startService, type RunningService } from '../../apps/service/src/startup/start.js'
import { readExportLines, readTextFile, createTrustedKeyLookup, verifyExport } from '#audit/export/verify'
import { verifyConsistencyProof } from '#audit/proofs'
import { readSettings, SettingsError } from '#platform/settings'
import { listZipFiles } from '../../libs/audit/src/export/verify/zip.js'
import { toChunks } from '../../libs/audit/test/export/support/export-fixture.js'
import { compareTexts } from '../../libs/audit/test/export/support/whole-export.js'
import { routes } from '../../libs/client/src/generated/routes.js'
import * as client from '../../libs/client/src/index.js'
import * as liveEngine from '../../libs/live-engine/src/sdk/index.js'
import { eventually } from '../support/runner/eventually.js'
import { findFilesContaining } from '../support/checks/file-search.js'
import type { RecordedResponse } from './scenario.js'
import {
  findResponseBreaks,
  findApiBreaks,
  findCommandBreaks,
  getShape,
  inlineRefs,
  findMetricBreaks,
  findMissing,
  findSchemaBreaks,
} from './compare.js'
import type { Command, Metric, Schema } from './compare.js'
import { backlogRoomId, erasedAccount, expiredRoomId } from './erased-data.js'
import exportedNames from './exported-names.json' with { type: 'json' }
import { describeModuleExports, listExportedNames, type ModuleExports } from './module-exports.js'
import { parseMetrics } from './parse-metrics.js'
import { buildReleaseSettings } from './release-settings.js'

interface PublicInterface {
  readonly settings: readonly string[]
  readonly commands: Readonly<Record<string, Command>>
  readonly metrics: Readonly<Record<string, Metric>>
  readonly schemas: Readonly<Record<string, Schema>>
  /** Absent in releases without `room-ledger/client`. */
  readonly moduleExports?: ModuleExports
}

/** Differences that correct a wrong result in a release. Add an entry only for such a correction. */
const corrections = [
  // The OpenAPI description of 9db1f1e was wrong: that release never returned 201, accepted only integers, and did not time checks.
  /^post \/v1\/rooms never answers 201$/,
  /category\[\] was number and is integer$/,
  /^get \/health\/ready .*responseTime is gone$/,
  // For a change that only a vendor check reveals, the time is a range and the previous owner is unknown.
  /\/owners.*\.(since|until|from) was "[^"]+" and is null$/,
  /\/owners.*\.link was "continuous" and is "gap"$/,
  /\/owners.*\.continuous was true and is false$/,
  // The trail of an ended room counted the gaps after its end.
  /^\/v1\/rooms\/live_erased%3A1\/owners\.answer\.coverageGaps is gone$/,
  // The demo has a broadcast without a known owner. The two accounts that were on air in it had no warning.
  /^\/v1\/broadcasts\/summary.*\.items\[(0|1|2|14)\]\.uncertain was 0 and is 1$/,
  // An update of `notice` counted as a command without a callback. `sortAnomalies` compares the other items.
  /^\/v1\/audit\/anomalies(\?[^.]*)?\.answer\.total\.confirmed-by-reconciliation was [23] and is 1$/,
  /^\/v1\/audit\/anomalies\/open\.answer\.open was (8 and is 6|27 and is 26|29 and is 28|30 and is 29)$/,
  /^\/v1\/rooms\.answer\.items\[3\]\.flags\[0\] is gone$/,
  // Anomalies are now sorted newest first, so the first item differs.
  /^\/v1\/audit\/anomalies\?limit=1\.answer\.items\[0\]/,
  // A problem's title and explanation are written for people and may be reworded. Programs rely on its type and status.
  /^\/problems\/[\w-]+\.answer\.(title|meaning) was "[^"]+" and is "[^"]+"$/,
  // The descriptions in event schemas may also be reworded.
  /^\/schemas\/\w+\/\d+\.answer\.(properties\.\w+\.)?description was "[^"]+" and is "[^"]+"$/,
]
const withoutCorrections = (breaks: readonly string[]): readonly string[] =>
  breaks.filter((difference) => !corrections.some((pattern) => pattern.test(difference)))

/** The unpacked release fixtures. See `add-release.ts` for their contents. */
const releases = readdirSync(import.meta.dirname)
  .filter((name) => name.endsWith('.tgz'))
  .map((name) => {
    const home = mkdtempSync(join(tmpdir(), 'room-ledger-released-'))
    execFileSync('tar', ['-xzf', join(import.meta.dirname, name), '-C', home])
    const read = <Content>(file: string): Content => JSON.parse(readFileSync(join(home, file), 'utf8')) as Content
    return { release: name.replace('.tgz', ''), home, read, offered: read<PublicInterface>('offered.json') }
  })
afterAll(() => releases.forEach(({ home }) => rmSync(home, { recursive: true })))

const currentApi = JSON.parse(readFileSync('docs/openapi.json', 'utf8')) as Schema
const currentSchemas = JSON.parse(readFileSync('libs/feed/src/event-schemas.json', 'utf8')) as PublicInterface['schemas']

/** The free-text fields that an erasure sets to null. The upgrade guide tells clients to accept null in these fields. */
const erasableFields = ['roomName', 'coverUrl', 'notice', 'customInfo', 'reason', 'note']
const erasableMaps = ['metadata', 'entries']

/** Returns the schemas as they apply to data that no erasure has changed. */
const withoutErasedText = <Document>(document: Document): Document => {
  const withoutNull = (schema: Schema): Schema => (String(schema['type']) === 'string,null' ? { ...schema, type: 'string' } : schema)
  return JSON.parse(JSON.stringify(document), (name, schema: Schema | null) => {
    if (schema && erasableFields.includes(name)) {
      return withoutNull(schema)
    }
    const valueSchema = erasableMaps.includes(name) ? (schema?.['additionalProperties'] as Schema | undefined) : undefined
    return valueSchema ? { ...schema, additionalProperties: withoutNull(valueSchema) } : schema
  }) as Document
}

const findEventBreaks = (before: PublicInterface['schemas'], after: PublicInterface['schemas']): readonly string[] =>
  Object.entries(before).flatMap(([name, schema]) =>
    findSchemaBreaks(inlineRefs(schema) as Schema, inlineRefs(after[name]) as Schema, 'answer', name),
  )

/** The current CLI definition, read from the program itself. */
const currentCommands = ((): PublicInterface['commands'] => {
  const describeCommandTree = (command: Program, path: readonly string[]): [string, Command][] => {
    const options = command.options.map(({ flags }) => flags)
    const mandatory = command.options.filter((option) => option.mandatory).map(({ flags }) => flags.split(' ')[0]!)
    const argumentUsage = command.registeredArguments
      .map((argument) => (argument.required ? `<${argument.name()}>` : `[${argument.name()}]`))
      .join(' ')
    const subcommands = command.commands.flatMap((subcommand) => describeCommandTree(subcommand, [...path, subcommand.name()]))
    return [[path.join(' '), { arguments: argumentUsage, options, mandatory }], ...subcommands]
  }
  return Object.fromEntries(describeCommandTree(createProgram(), []))
})()

/** The names of the settings that the current programs read. */
const listCurrentSettings = (): readonly string[] => {
  const accessedNames = new Set<string>()
  const env = new Proxy({}, { get: (_, name) => void accessedNames.add(String(name)) })
  readSandboxSettings(env)
  return [...accessedNames, ...readSettings({}).known]
}

describe.each(releases)('the public interface of release $release', ({ release, read, offered }) => {
  it('still has all of its routes, parameters, and response fields', () => {
    const breaks = withoutCorrections(findApiBreaks(read('openapi.json'), withoutErasedText(currentApi)))
    // Release 9db1f1e enforced its length and range limits, but left them out of its OpenAPI description.
    const wasUnpublishedLimit = (difference: string): boolean => release === '9db1f1e' && / has a new (min|max)\w+$/.test(difference)
    expect(breaks.filter((difference) => !wasUnpublishedLimit(difference))).toEqual([])
  })

  it('still has the names of all of its schemas and shared responses, which clients use as type names', () => {
    const listSchemaNames = (api) => Object.keys({ ...api.components.schemas, ...api.components.responses })
    expect(findMissing(listSchemaNames(read('openapi.json')), listSchemaNames(currentApi))).toEqual([])
  })

  it('has responses that the current client recognizes, as it must during a rolling upgrade', () => {
    const { paths } = inlineRefs(read('openapi.json'))
    const unrecognized = Object.entries(routes).flatMap(([id, { method, path, field, earlierField }]) => {
      const [, response] = Object.entries(paths[path]?.[method]?.responses ?? {}).find(([status]) => status.startsWith('2')) ?? []
      const schema = response?.content?.['application/json']?.schema
      const recorded = read('answers.json').find((answer) => method === 'get' && answer.path === path)?.answer
      const fields = recorded ? Object.keys(recorded) : schema?.required
      return field !== undefined && fields && !fields.includes(field) && !fields.includes(earlierField)
        ? [`${id} lacks ${field}, and has ${fields.join()}`]
        : []
    })
    expect(unrecognized).toEqual([])
  })

  it('has event schemas that remain compatible with the current schemas', () => {
    expect(findEventBreaks(offered.schemas, withoutErasedText(currentSchemas))).toEqual([])
  })

  it('still has all of its CLI commands and options', () => {
    expect(offered.commands).toHaveProperty('serve')
    expect(findCommandBreaks(offered.commands, currentCommands)).toEqual([])
  })

  it('still has all of its settings', () => {
    expect(findMissing(offered.settings, listCurrentSettings())).toEqual([])
  })
})

it.each(releases.filter(({ offered }) => offered.moduleExports))(
  'the published modules still have every export and client method of release $release',
  ({ offered }) => {
    expect(describeModuleExports(client, liveEngine)).toMatchObject(offered.moduleExports!)
  },
)

it('the published modules still export every type and value that a release exported', () => {
  expect(findMissing(exportedNames, listExportedNames('.'))).toEqual([])
})

describe('the backward compatibility check', () => {
  const { offered, read } = releases.at(-1)!
  /** Returns a copy of `value` with one replacement applied to its JSON. */
  const replaceInJson = <Value>(value: Value, from: string | RegExp, to: string): Value => {
    const text = JSON.stringify(value)
    expect(text).toMatch(from)
    return JSON.parse(text.replace(from, to)) as Value
  }
  const findBreaksAfterEdit = (from: string | RegExp, to: string) => findApiBreaks(currentApi, replaceInJson(currentApi, from, to))

  it.each<[string, () => readonly unknown[]]>([
    ['a response field is removed', () => findBreaksAfterEdit('"destroyCause":{"type"', '"cause":{"type"')],
    [
      'a response field changes type',
      () => findBreaksAfterEdit('"destroyCause":{"type":["string","null"]', '"destroyCause":{"type":["integer"]'),
    ],
    ['a request field is removed', () => findBreaksAfterEdit(/"newOwner":\{"type"/, '"owner":{"type"')],
    ['a request field becomes required', () => findBreaksAfterEdit('"required":["newOwner"]', '"required":["newOwner","reason"]')],
    ['a request field gets a new limit', () => findSchemaBreaks({ type: 'string' }, { type: 'string', maxLength: 9 }, 'request', 'name')],
    ['a request field becomes an enum', () => findSchemaBreaks({ type: 'string' }, { type: 'string', enum: ['a'] }, 'request', 'name')],
    [
      'a nullable reference loses its object',
      () => findSchemaBreaks({ oneOf: [{ type: 'object' }, { type: 'null' }] }, { type: 'null' }, 'answer', 'statistics'),
    ],
    ['an enum value is removed', () => findBreaksAfterEdit('"enum":["active","destroyed"]', '"enum":["active"]')],
    ['a parameter is removed', () => findBreaksAfterEdit('"name":"updatedSince"', '"name":"changedSince"')],
    ['a tag is removed', () => findBreaksAfterEdit('"tags":["commands"]', '"tags":["writes"]')],
    ['a route is removed', () => findBreaksAfterEdit('"/v1/rooms/{roomId}/owners"', '"/v1/rooms/{roomId}/owner-trail"')],
    [
      'an event field is removed',
      () => findEventBreaks(currentSchemas, replaceInJson(currentSchemas, '"from":{"type"', '"before":{"type"')),
    ],
    ['a flag is removed', () => findCommandBreaks(offered.commands, replaceInJson(offered.commands, '"--bom",', ''))],
    [
      'a flag starts to require a value',
      () => findCommandBreaks(offered.commands, replaceInJson(offered.commands, '--bom', '--bom <mark>')),
    ],
    ['an argument becomes required', () => findCommandBreaks(offered.commands, replaceInJson(offered.commands, '[file]', '<file>'))],
    ['a setting is removed', () => findMissing(offered.settings, replaceInJson(offered.settings, '"REQUIRE_REASON",', ''))],
    [
      'a metric is removed',
      () => findMetricBreaks(offered.metrics, replaceInJson(offered.metrics, 'live_callbacks_total', 'callbacks_total')),
    ],
    [
      'a field of stored data is missing',
      () => findResponseBreaks(read('answers.json'), replaceInJson(read('answers.json'), /"life":1,/, '')),
    ],
  ])('reports a breaking change when %s', (_, compare) => {
    expect(compare().length).toBeGreaterThan(0)
  })

  it('does not report additions to the API as breaking changes', () => {
    expect(findBreaksAfterEdit('"properties":{', '"properties":{"new":{"type":"string"},')).toEqual([])
    expect(findBreaksAfterEdit('"enum":["active","destroyed"]', '"enum":["active","destroyed","paused"]')).toEqual([])
    expect(findCommandBreaks(offered.commands, replaceInJson(offered.commands, '"--bom",', '"--bom","--new",'))).toEqual([])
  })
})

it('an export from release 965de60 passes verification with the verifier at the path documented in that release', () => {
  const { home } = releases.find(({ release }) => release === '965de60')!
  const verifierArgs = ['libs/audit-export/verify.mjs', join(home, 'export.ndjson'), '--key', join(home, 'key.pem')]
  expect(execFileSync(process.execPath, verifierArgs, { encoding: 'utf8' })).toMatch(/^Verified/)
})

it.each(releases.filter(({ home }) => existsSync(join(home, 'evidence.zip'))))(
  'an evidence file from release $release passes verification',
  ({ home }) => {
    expect(execFileSync(process.execPath, ['libs/audit/verify.mjs', join(home, 'evidence.zip')], { encoding: 'utf8' })).toMatch(/^Verified/)
  },
)

it.each(releases.filter(({ home }) => existsSync(join(home, 'backlog'))))(
  'the service drains the inbox and enforces the legal holds of release $release',
  async ({ home }) => {
    const dataDirectory = join(home, 'backlog')
    const sandbox = createSandbox({ stateFile: join(dataDirectory, 'sandbox.json') })
    await sandbox.listen(0)
    onTestFinished(() => sandbox.close())
    const service = await startService({ ...buildReleaseSettings(dataDirectory, sandbox.url), LIVE_RECORD_ON_AIR: 'true' })
    onTestFinished(() => service.stop())
    const ledger = client.createLedgerClient({ url: service.url, apiKey: readFileSync(join(dataDirectory, 'sandbox-api-key'), 'utf8') })

    await expect
      .poll(async () => (await ledger.listBroadcasts({ roomId: backlogRoomId })).items)
      .toMatchObject([{ seconds: 7200, onAirSeconds: 7199, owners: [{ account: 'emil' }, { account: 'ben' }] }])
    await expect(ledger.eraseAccount({ account: 'carla', reason: 'Request 18' })).rejects.toMatchObject({ type: '/problems/legal-hold' })
  },
)

describe.each(releases)('the service, on a data directory from release $release', ({ home, read, offered }) => {
  const dataDirectory = join(home, 'kept')
  const legacyLedgerFile = join(home, 'data/room-ledger.db')
  let sandbox: Sandbox
  let service: RunningService
  const start = (overrides: Record<string, string> = {}): Promise<RunningService> =>
    startService({
      ...buildReleaseSettings(dataDirectory, sandbox.url),
      ...overrides,
    })

  beforeAll(async () => {
    sandbox = createSandbox({ stateFile: join(dataDirectory, 'sandbox.json') })
    await sandbox.listen(0)
    // Release 9db1f1e stored its ledger outside DATA_DIR.
    service = await start(existsSync(legacyLedgerFile) ? { EVENT_STORE_URL: `sqlite:${legacyLedgerFile}` } : {})
    await eventually(
      async () => (await sendRequest({ method: 'GET', path: '/v1/projections' })).answer as { items: { caughtUp: boolean }[] },
      ({ items }) => items.every(({ caughtUp }) => caughtUp),
    )
  })
  afterAll(async () => {
    await service.stop()
    await sandbox.close()
  })

  const sendRequest = async ({ method, path, headers, body }: Pick<RecordedResponse, 'method' | 'path' | 'headers' | 'body'>) => {
    const key = readFileSync(join(dataDirectory, 'sandbox-api-key'), 'utf8').trim()
    const contentTypeHeader = body && { 'Content-Type': 'application/json' }
    const response = await fetch(service.url + path, {
      method,
      headers: { Authorization: `Bearer ${key}`, ...contentTypeHeader, ...headers },
      ...(body && { body: JSON.stringify(body) }),
    })
    const text = await response.text()
    return { status: response.status, answer: /[/+]json/.test(response.headers.get('Content-Type') ?? '') ? JSON.parse(text) : text }
  }

  it('returns the same data as the old release for the same API requests', async () => {
    // The durations of a live broadcast count up to now, so only their shape is compared. It also overlaps the gap since the
    // fixture was made, once that gap is longer than a brief restart.
    const maskLiveDurations = (_: string, value: Record<string, unknown> | null): unknown =>
      value?.['status'] === 'live'
        ? JSON.parse(
            JSON.stringify(value)
              .replaceAll(/"(seconds|secondsAtLeast|onAirSeconds)":[\d.]+/g, '"$1":0')
              .replaceAll('"overlapsGap":false', '"overlapsGap":true'),
          )
        : value
    // Ignore ports, opaque cursors, the version, the wording of notes and remaining steps, and one renamed anomaly kind.
    const normalize = (value: unknown): unknown =>
      JSON.parse(
        JSON.stringify(value, maskLiveDurations)
          .replaceAll(/http:\/\/127\.0\.0\.1:\d+/g, '')
          .replaceAll(/"(nextCursor|cursor|position|delivered)":"[^"]*"/g, '"$1":"…"')
          .replaceAll(/"(notes|remaining)":\[[^\]]*\]/g, '"$1":[]')
          .replaceAll(/"version":"\d+\.\d+\.\d+"/g, '"version":"…"')
          // The time since the fixture was made is one more gap.
          .replaceAll(/"coverageGaps":\{[^}]*\}/g, (gaps) => gaps.replaceAll(/\d+/g, '0'))
          .replaceAll('"new-operator"', '"operator-new-to-room"'),
      )
    // The release sorted anomalies by room and time.
    const sortAnomalies = ({ status, answer }: Pick<RecordedResponse, 'status' | 'answer'>, path: string): unknown => {
      if (path.split('?')[0] !== '/v1/audit/anomalies') {
        return { status, answer }
      }
      const { items: allItems, ...page } = answer as { readonly items: readonly Record<string, string>[] }
      const items = allItems.filter(({ kind, operation }) => kind !== 'confirmed-by-reconciliation' || operation !== 'update-room')
      return { status, answer: { ...page, items: items.toSorted((a, b) => (a.roomId + a.occurredAt < b.roomId + b.occurredAt ? -1 : 1)) } }
    }
    const breaks: string[] = []
    for (const { status, answer, isPassing, ...request } of read<RecordedResponse[]>('answers.json')) {
      const toComparable = (response: Pick<RecordedResponse, 'status' | 'answer'>) =>
        (isPassing ? getShape : normalize)(sortAnomalies(response, request.path))
      const differences = findResponseBreaks(toComparable({ status, answer }), toComparable(await sendRequest(request)), request.path)
      breaks.push(...differences.filter((difference) => !isPassing || !/ (was|is) null/.test(difference)))
    }
    expect(withoutCorrections(breaks)).toEqual([])
  })

  it('reports no stream problems for the events that the old release wrote', async () => {
    const { answer } = await eventually(
      () => sendRequest({ method: 'GET', path: '/v1/status' }),
      (response) => (response.answer as { directory: { lag: number } }).directory.lag === 0,
    )
    expect(answer).toMatchObject({ streamProblems: [] })
  })

  it('does not restore erased accounts or rooms removed by the retention policy', async () => {
    expect((await sendRequest({ method: 'GET', path: `/v1/rooms/live_${erasedAccount}` })).status).toBe(404)
    expect((await sendRequest({ method: 'GET', path: `/v1/rooms/${expiredRoomId}` })).status).toBe(404)
    expect([...findFilesContaining(dataDirectory, erasedAccount), ...findFilesContaining(dataDirectory, expiredRoomId)]).toEqual([])
  })

  it('lists the possible owners at a time when an unreported owner change may have happened', async () => {
    const { items } = (await sendRequest({ method: 'GET', path: '/v1/rooms/show/owners' })).answer as {
      items: { to: string; sinceWithin?: { after: string } }[]
    }
    const { to, sinceWithin } = items.find((item) => item.sinceWithin)!
    const at = new Date(Date.parse(sinceWithin!.after) + 1).toISOString()
    expect((await sendRequest({ method: 'GET', path: `/v1/audit/owner?roomId=show&at=${at}` })).answer).toMatchObject({
      owner: null,
      candidates: ['144115216631667826', to],
      sentence: expect.stringContaining('whom nobody reported'),
    })
  })

  it('honors idempotency keys stored by the old release, but only for the same user', async () => {
    for (const { answer, ...command } of read<RecordedResponse[]>('commands.json')) {
      const { operationId } = answer as { operationId: string }
      expect(await sendRequest(command)).toMatchObject({ status: 200, answer: { operationId } })
      expect((await sendRequest({ ...command, headers: { ...command.headers, 'On-Behalf-Of': 'somebody else' } })).status).toBe(422)
    }
  })

  it('verifies exports made by the old release, and serves a consistency proof for its last checkpoint', async () => {
    const readFixtureFile = (name: string): string => readFileSync(join(home, name), 'utf8')
    const key = createTrustedKeyLookup(readFixtureFile('key.pem'), [], undefined)
    const oldCheckpoint = readFixtureFile('checkpoint.txt')
    for (const name of ['export.ndjson', 'export-of-show.ndjson']) {
      const lines = readExportLines(createReadStream(join(home, name)))
      expect(key.ok && (await verifyExport(lines, { trust: key.trust }))).toMatchObject({ ok: true })
    }
    const [, size, oldRoot] = oldCheckpoint.split('\n')
    const { status, answer } = await sendRequest({ method: 'GET', path: `/v1/audit/proofs/consistency?from=${size}` })
    expect(status).toBe(200)
    const { to, toRoot, proof } = answer as { to: number; toRoot: string; proof: string[] }
    const decodeHash = (hash: string): Buffer => Buffer.from(hash, 'base64')
    const claim = { from: Number(size), to, fromRoot: decodeHash(oldRoot!), toRoot: decodeHash(toRoot), proof: proof.map(decodeHash) }
    expect(verifyConsistencyProof(claim)).toBe(true)
  })

  // Earlier releases had no evidence file, so their fixtures have no verifier.
  if (existsSync(join(home, 'evidence.zip'))) {
    it("writes exports that the old release's verifier accepts", async () => {
      const archive = readFileSync(join(home, 'evidence.zip'))
      const files = await listZipFiles({ name: 'evidence.zip', size: archive.length, read: (offset) => toChunks(archive.subarray(offset)) })
      writeFileSync(join(home, 'verify.mjs'), await readTextFile(files.find(({ name }) => name === 'verify.mjs')!))
      const [, size] = readFileSync(join(home, 'checkpoint.txt'), 'utf8').split('\n')
      // A session that is used from another origin is denied, whatever its scopes.
      const apiKey = readFileSync(join(dataDirectory, 'sandbox-api-key'), 'utf8').trim()
      const signIn = { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify({ apiKey }) }
      const [cookie] = (await fetch(`${service.url}/session`, signIn)).headers.getSetCookie()
      const headers = { Cookie: cookie.split(';')[0], Origin: 'https://other.example' }
      await fetch(`${service.url}/v1/rooms/show?reason=Spam`, { method: 'DELETE', headers })
      expect((await sendRequest({ method: 'GET', path: '/v1/audit/access-log?limit=1' })).answer.items).toMatchObject([{ status: 403 }])
      for (const query of ['', `?roomId=show&consistentWith=${size}`]) {
        writeFileSync(join(home, 'new.ndjson'), (await sendRequest({ method: 'GET', path: `/v1/audit/export${query}` })).answer)
        const args = ['verify.mjs', 'new.ndjson', '--key', 'key.pem', '--checkpoint', 'checkpoint.txt']
        expect(execFileSync(process.execPath, args, { cwd: home, encoding: 'utf8' })).toMatch(/^Verified/)
      }
    })
  }

  it('accepts an If-Match that is built from the revision, as released clients build it', async () => {
    const path = '/v1/rooms/never-used'
    await sendRequest({ method: 'POST', path: '/v1/rooms', body: { roomId: 'never-used', seatTemplate: 'Karaoke', owner: 'anna' } })
    const { revision } = (await sendRequest({ method: 'POST', path: `${path}/reconcile` })).answer
    const rename = (tag: string) => sendRequest({ method: 'PATCH', path, headers: { 'If-Match': tag }, body: { roomName: 'Renamed' } })

    expect((await rename(`"${revision + 1}"`)).status).toBe(412)
    expect((await rename(`"${revision}"`)).status).toBe(202)
  })

  it('accepts every sandbox control request that the old release accepted', async () => {
    for (const { method, path, body } of read<RecordedResponse[]>('controls.json')) {
      const headers = { 'Content-Type': 'application/json' }
      const { status } = await fetch(sandbox.url + path, { method, headers, body: JSON.stringify(body) })
      // A 409 is fine: the request is valid, but the room's current state does not allow it.
      expect([200, 409]).toContain(status)
    }
  })

  it('still exposes every metric that the old release exposed', async () => {
    const { answer } = await sendRequest({ method: 'GET', path: '/metrics' })
    expect(withoutCorrections(findMetricBreaks(offered.metrics, parseMetrics(answer as string)))).toEqual([])
  })

  it("compares cleanly with the old release's exports after an erasure", async () => {
    const readFixtureFile = (name: string): string => readFileSync(join(home, name), 'utf8')
    const { answer: rooms } = await sendRequest({ method: 'GET', path: '/v1/rooms?status=active&limit=100' })
    for (const { roomId } of rooms.items) {
      await sendRequest({ method: 'DELETE', path: `/v1/rooms/${encodeURIComponent(roomId)}` })
      await sendRequest({ method: 'POST', path: `/v1/rooms/${encodeURIComponent(roomId)}/reconcile` })
    }
    const body = { account: 'anna', reason: 'Request 19', mentions: 'replace' }
    const { answer: holds } = await sendRequest({ method: 'GET', path: '/v1/legal-holds?active=true' })
    for (const { holdId } of holds.items) {
      await sendRequest({ method: 'POST', path: `/v1/legal-holds/${holdId}/release`, body: { reason: 'Settled' } })
    }
    await eventually(
      () => sendRequest({ method: 'POST', path: '/v1/erasures', body }),
      ({ status }) => status === 202,
    )
    const { answer } = await sendRequest({ method: 'GET', path: '/v1/audit/export' })
    for (const name of ['export.ndjson', 'export-of-show.ndjson']) {
      const verdict = await compareTexts(readFixtureFile(name), answer, createTrustedKeyLookup(readFixtureFile('key.pem')).trust)
      expect(verdict).toMatchObject({ findings: [], earlier: { erasures: [{ people: ['anna'] }] } })
    }
  })

  it('fails to start instead of creating a second ledger when EVENT_STORE_URL names a file that does not exist', async () => {
    const startupError = await start({ EVENT_STORE_URL: `sqlite:${join(home, 'elsewhere.db')}` }).catch((error: unknown) => error)
    expect(startupError).toBeInstanceOf(SettingsError)
    expect((startupError as Error).message).toMatch(/EVENT_STORE_URL names no ledger yet/)
    expect(existsSync(join(home, 'elsewhere.db'))).toBe(false)
  })
})
