import { execFile } from 'node:child_process'
import { readFile } from 'node:fs/promises'
import { promisify } from 'node:util'
import { Ajv } from 'ajv'
import { describe, expect, it } from 'vitest'
import { roomEventTypes } from '#room'
import { generateSchemaFiles } from '../generate/files.js'
import { findEventSchema, eventSchemas } from '../src/index.js'

/** Of a diagnostic of AsyncAPI's parser; what is above only informs. */
const warning = 1
interface Parsed {
  readonly version: string
  readonly diagnostics: readonly { readonly severity: number; readonly message: string }[]
  readonly messages: Readonly<Record<string, readonly string[]>>
}

describe('what is published of the types of events', () => {
  it('given the definitions in the code, then the files made of them say the same (else: npm run schemas)', async () => {
    for (const [path, text] of Object.entries(await generateSchemaFiles())) {
      expect([path, await readFile(path, 'utf8')]).toEqual([path, text])
    }
  })

  it('given each type of event, then it has a schema that stands for itself and takes nothing beside what it names', () => {
    expect(eventSchemas.map(({ type }) => type).toSorted()).toEqual(roomEventTypes.toSorted())
    for (const { type, version, id } of eventSchemas) {
      const schema = findEventSchema(type, version)!
      expect(schema).toMatchObject({ $id: id, title: type, additionalProperties: false, description: expect.stringMatching(/\S/) })
      expect(new Ajv({ strict: true, allowUnionTypes: true }).compile(schema)({ stranger: 1 })).toBe(false)
    }
  })

  it('given an unknown type, version or name, then there is no schema', () => {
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

  it('given the description of the feed, when the parser of AsyncAPI reads it, then it has nothing to object to', async () => {
    const { stdout } = await promisify(execFile)(process.execPath, ['libs/feed/test/parse-async-api.mjs', 'docs/asyncapi.yaml'])
    const { version, diagnostics, messages } = JSON.parse(stdout) as Parsed

    expect(diagnostics.filter(({ severity }) => severity <= warning)).toEqual([])
    expect(version).toBe('3.0.0')
    expect(Object.keys(messages)).toEqual(['/v1/events', '/v1/events/stream', '/v1/consumers/{name}/events', 'null'])
    expect(messages['/v1/events/stream']!.toSorted()).toEqual(roomEventTypes.map((type) => `room-ledger.${type}`).toSorted())
  })
})
