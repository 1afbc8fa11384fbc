import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Command as Program } from 'commander'
import { describe, expect, it } from 'vitest'
import { createProgram } from '../../apps/cli/src/program.js'
import { readSandboxSettings } from '../../apps/sandbox/src/index.js'
import { readTextFile } from '#audit/export/verify'
import { readSettings } from '#platform/settings'
import { listZipFiles } from '../../libs/audit/src/export/verify/zip.js'
import { toChunks } from '../../libs/audit/test/export/support/export-fixture.js'
import { routes } from '../../libs/client/src/generated/routes.js'
import * as client from '../../libs/client/src/index.js'
import * as liveEngine from '../../libs/live-engine/src/sdk/index.js'
import {
  findResponseBreaks,
  findApiBreaks,
  findCommandBreaks,
  inlineRefs,
  findMetricBreaks,
  findMissing,
  findSchemaBreaks,
} from './compare.js'
import type { Command, Metric, Schema } from './compare.js'
import exportedNames from './exported-names.json' with { type: 'json' }
import { withoutIntendedDifferences } from './intended-differences.js'
import { describeModuleExports, listExportedNames, type ModuleExports } from './module-exports.js'
import { parseMetrics } from './parse-metrics.js'
import { lastRelease, serveRelease, unpackRelease } from './releases.js'
import type { RecordedResponse } from './scenario.js'

interface PublicInterface {
  readonly settings: readonly string[]
  readonly commands: Readonly<Record<string, Command>>
  readonly metrics: Readonly<Record<string, Metric>>
  readonly schemas: Readonly<Record<string, Schema>>
  readonly moduleExports: ModuleExports
}

const { home, read } = unpackRelease(lastRelease)
const offered = read<PublicInterface>('offered.json')

const currentApi = JSON.parse(readFileSync('docs/openapi.json', 'utf8')) as Schema
const currentSchemas = JSON.parse(readFileSync('libs/feed/src/event-schemas.json', 'utf8')) as PublicInterface['schemas']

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

const findMissingNames = (kind: string, before: readonly string[], after: readonly string[]): readonly string[] =>
  findMissing(before, after).map((name) => `${kind} ${String(name)} is gone`)

describe('the public interface of the last release', () => {
  it('still has all of its routes, parameters, and response fields', () => {
    expect(withoutIntendedDifferences(findApiBreaks(read('openapi.json'), currentApi))).toEqual([])
  })

  it('still has the names of all of its schemas, which clients use as type names', () => {
    const listNames = (api) => Object.keys(api.components.schemas)
    expect(withoutIntendedDifferences(findMissingNames('schema', listNames(read('openapi.json')), listNames(currentApi)))).toEqual([])
  })

  it('has responses that the current client recognizes, as it must during a rolling upgrade', () => {
    const { paths } = inlineRefs(read('openapi.json'))
    const unrecognized = Object.entries(routes).flatMap(([id, { method, path, field }]) => {
      const [, response] = Object.entries(paths[path]?.[method]?.responses ?? {}).find(([status]) => status.startsWith('2')) ?? []
      const schema = response?.content?.['application/json']?.schema
      const recorded = read('answers.json').find((answer) => method === 'get' && answer.path === path)?.answer
      const fields = recorded ? Object.keys(recorded) : schema?.required
      return field !== undefined && fields && !fields.includes(field) ? [`${id} lacks ${field}, and has ${fields.join()}`] : []
    })
    expect(unrecognized).toEqual([])
  })

  it('has event schemas that remain compatible with the current schemas', () => {
    expect(withoutIntendedDifferences(findEventBreaks(offered.schemas, currentSchemas))).toEqual([])
  })

  it('still has all of its CLI commands and options', () => {
    expect(offered.commands).toHaveProperty('serve')
    expect(withoutIntendedDifferences(findCommandBreaks(offered.commands, currentCommands))).toEqual([])
  })

  it('still has all of its settings', () => {
    expect(withoutIntendedDifferences(findMissingNames('setting', offered.settings, listCurrentSettings()))).toEqual([])
  })

  it('still has every export and client method of its published modules', () => {
    const differences = [
      ...findResponseBreaks(offered.moduleExports, describeModuleExports(client, liveEngine), 'modules'),
      ...findMissingNames('export', exportedNames, listExportedNames('.')),
    ]
    expect(withoutIntendedDifferences(differences)).toEqual([])
  })
})

describe('the service, for the programs of the last release', () => {
  const { dataDirectory, sendRequest, getServiceUrl, getSandboxUrl } = serveRelease(home)

  it('writes exports that its verifier accepts', async () => {
    const archive = readFileSync(join(home, 'evidence.zip'))
    const files = await listZipFiles({ name: 'evidence.zip', size: archive.length, read: (offset) => toChunks(archive.subarray(offset)) })
    writeFileSync(join(home, 'verify.mjs'), await readTextFile(files.find(({ name }) => name === 'verify.mjs')!))
    const [, size] = readFileSync(join(home, 'checkpoint.txt'), 'utf8').split('\n')
    // A session that is used from another origin is denied, whatever its scopes.
    const apiKey = readFileSync(join(dataDirectory, 'sandbox-api-key'), 'utf8').trim()
    const signIn = { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify({ apiKey }) }
    const [cookie] = (await fetch(`${getServiceUrl()}/session`, signIn)).headers.getSetCookie()
    const headers = { Cookie: cookie.split(';')[0], Origin: 'https://other.example' }
    await fetch(`${getServiceUrl()}/v1/rooms/show?reason=Spam`, { method: 'DELETE', headers })
    expect((await sendRequest({ method: 'GET', path: '/v1/audit/access-log?limit=1' })).answer.items).toMatchObject([{ status: 403 }])
    for (const query of ['', `?roomId=show&consistentWith=${size}`]) {
      writeFileSync(join(home, 'new.ndjson'), (await sendRequest({ method: 'GET', path: `/v1/audit/export${query}` })).answer)
      const args = ['verify.mjs', 'new.ndjson', '--key', 'key.pem', '--checkpoint', 'checkpoint.txt']
      expect(execFileSync(process.execPath, args, { cwd: home, encoding: 'utf8' })).toMatch(/^Verified/)
    }
  })

  it('accepts an ETag in If-Match, but no tag without its generation', async () => {
    const path = '/v1/rooms/never-used'
    await sendRequest({ method: 'POST', path: '/v1/rooms', body: { roomId: 'never-used', seatTemplate: 'Karaoke', owner: 'anna' } })
    const { revision } = (await sendRequest({ method: 'POST', path: `${path}/reconcile` })).answer
    const apiKey = readFileSync(join(dataDirectory, 'sandbox-api-key'), 'utf8').trim()
    const { etag } = await client.createLedgerClient({ url: getServiceUrl(), apiKey }).getRoomWithEtag({ roomId: 'never-used' })
    const rename = (tag: string) => sendRequest({ method: 'PATCH', path, headers: { 'If-Match': tag }, body: { roomName: 'Renamed' } })

    expect((await rename(`"${revision}"`)).status).toBe(412)
    expect((await rename(etag)).status).toBe(202)
  })

  it('accepts every sandbox control request that the release accepted', async () => {
    for (const { method, path, body } of read<RecordedResponse[]>('controls.json')) {
      const headers = { 'Content-Type': 'application/json' }
      const { status } = await fetch(getSandboxUrl() + path, { method, headers, body: JSON.stringify(body) })
      // A 409 is fine: the request is valid, but the room's current state does not allow it.
      expect([200, 409]).toContain(status)
    }
  })

  it('still exposes every metric that the release exposed', async () => {
    const { answer } = await sendRequest({ method: 'GET', path: '/metrics' })
    expect(withoutIntendedDifferences(findMetricBreaks(offered.metrics, parseMetrics(answer as string)))).toEqual([])
  })
})

describe('the backward compatibility check', () => {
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
