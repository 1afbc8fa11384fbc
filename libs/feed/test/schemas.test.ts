import { execFile } from 'node:child_process'
import { readFile } from 'node:fs/promises'
import { promisify } from 'node:util'
import { Ajv } from 'ajv'
import { describe, expect, it } from 'vitest'
import { generateSchemaFiles } from '../generate/files.js'
import { feedEventTypes } from '../src/filter.js'
import { findEventSchema, eventSchemas } from '../src/index.js'

/** The severity of a warning from the AsyncAPI parser. Higher values are only informational. */
const warningSeverity = 1
interface ParserOutput {
  readonly version: string
  readonly diagnostics: readonly { readonly severity: number; readonly message: string }[]
  readonly messages: Readonly<Record<string, readonly string[]>>
}

describe('the published event schemas', () => {
  it('match the TypeScript definitions (run `npm run schemas` to update them)', async () => {
    for (const [path, text] of Object.entries(await generateSchemaFiles())) {
      expect([path, await readFile(path, 'utf8')]).toEqual([path, text])
    }
  })

  it('include a strict, self-contained schema for each event type', () => {
    expect(eventSchemas.map(({ type }) => type).toSorted()).toEqual(feedEventTypes.toSorted())
    for (const { type, version, id } of eventSchemas) {
      const schema = findEventSchema(type, version)!
      expect(schema).toMatchObject({ $id: id, title: type, additionalProperties: false, description: expect.stringMatching(/\S/) })
      expect(new Ajv({ strict: true, allowUnionTypes: true }).compile(schema)({ stranger: 1 })).toBe(false)
    }
  })

  it('have no entry for an unknown type or version', () => {
    for (const [type, version] of [
      ['OwnerChanged', '2'],
      ['OwnerChanged', '01'],
      ['Nothing', '1'],
      ['constructor', '1'],
      ['', ''],
    ] as const) {
      expect(findEventSchema(type, version)).toBeUndefined()
    }
  })

  it('form an AsyncAPI document that the official parser accepts without warnings', async () => {
    const { stdout } = await promisify(execFile)(process.execPath, ['libs/feed/test/parse-async-api.mjs', 'docs/asyncapi.yaml'])
    const { version, diagnostics, messages } = JSON.parse(stdout) as ParserOutput

    expect(diagnostics.filter(({ severity }) => severity <= warningSeverity)).toEqual([])
    expect(version).toBe('3.0.0')
    expect(Object.keys(messages)).toEqual(['/v1/events', '/v1/events/stream', '/v1/consumers/{name}/events', 'null'])
    expect(messages['/v1/events/stream']!.toSorted()).toEqual(feedEventTypes.map((type) => `room-ledger.${type}`).toSorted())
  })
})
