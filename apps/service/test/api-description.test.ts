import { createConfig, lintFromString } from '@redocly/openapi-core'
import { Ajv2020 } from 'ajv/dist/2020.js'
import { beforeAll, describe, expect, it } from 'vitest'
import { generateClientFiles } from '../../../libs/client/generate/files.js'
import { formatGeneratedFile } from '../../../libs/feed/generate/files.js'
import eventSchemas from '../../../libs/feed/src/event-schemas.json' with { type: 'json' }
import { generateOpenApiDocument } from '../generate/open-api.js'

const file = 'docs/openapi.json'

describe('the OpenAPI document', () => {
  let text: string
  beforeAll(async () => void (text = await formatGeneratedFile(file, JSON.stringify(await generateOpenApiDocument()))))

  it('matches the code (run `npm run schemas` to update it)', () => expect(text).toMatchFileSnapshot(`../../../${file}`))

  it('matches the generated client files (run `npm run schemas` to update them)', async () => {
    for (const [path, source] of Object.entries(await generateClientFiles(text, eventSchemas))) {
      await expect(await formatGeneratedFile(path, source)).toMatchFileSnapshot(`../../../${path}`)
    }
  })

  it.each([
    [
      'CreateRoomBody',
      { roomId: 'r', seatTemplate: 'Karaoke' },
      { roomId: 'a\u0000' },
      { category: [2 ** 31] },
      { roomName: null },
      { other: 1 },
    ],
    ['UpdateRoomBody', { notice: '', reason: 'why' }, { notice: undefined }, { notice: undefined, reason: undefined }, { roomId: 'r' }],
    ['ChangeOwnerBody', { newOwner: 'ben' }, { newOwner: '' }, { newOwner: 'a\nb' }, { newOwner: 'b'.repeat(33) }],
    ['ConsumerBody', { from: 'start', types: ['OwnerChanged'] }, { types: [] }, { types: ['Other'] }],
    ['WebhookBody', { url: 'https://example.com', from: 'now', batch: 500 }, { batch: 501 }, { types: [] }],
  ])("has a %s schema that matches the service's validation", (name, body: object, ...changes: object[]) => {
    const validator = new Ajv2020({ strict: false }).addSchema(JSON.parse(text), 'api')
    const isValid = (value: object) => validator.validate(`api#/components/schemas/${name}`, JSON.parse(JSON.stringify(value)))
    expect([isValid(body), ...changes.map((change) => isValid({ ...body, ...change }))]).toEqual([true, ...changes.map(() => false)])
  })

  it('marks a request body as optional only if the service accepts a request without it', () => {
    const { paths } = JSON.parse(text)
    expect(paths['/v1/webhooks/{name}/secret'].post.requestBody.required).toBe(false)
    expect(paths['/v1/webhooks/{name}/seek'].post.requestBody.required).toBe(true)
  })

  it('writes every nullable reference as oneOf, because NSwag rejects the null of an anyOf', () => {
    const compactText = JSON.stringify(JSON.parse(text))
    const unions = [
      ...compactText.matchAll(/"(\w+Of)":\[(?:\{"type":"null"\},\{"\$ref":"[^"]+"\}|\{"\$ref":"[^"]+"\},\{"type":"null"\})\]/g),
    ]
    expect(new Set(unions.map(([, keyword]) => keyword))).toEqual(new Set(['oneOf']))
  })

  it('declares that every cursor accepts a string, which is the type of nextCursor', () => {
    const operations = Object.values(JSON.parse(text).paths).flatMap((path) => Object.values(path))
    const cursors = operations.flatMap(({ parameters }) => parameters.filter(({ name }) => name === 'cursor'))
    expect(cursors.length).toBeGreaterThan(20)
    expect(cursors.filter(({ schema }) => ![schema.type].flat().includes('string'))).toEqual([])
  })

  it.each([
    ['BroadcastSum', 'giftCoins', 'int64'],
    ['Statistics', 'totalLikesReceived', 'int64'],
    ['RoomsPage', 'indexLag', 'int64'],
    ['Arrival', 'delayMs', 'int64'],
    ['BroadcastSum', 'seconds', undefined],
    ['Room', 'life', undefined],
    ['KnownInfo', 'maxMemberCount', undefined],
  ])('gives %s.%s the format %s', (name, field, format) => {
    expect(JSON.parse(text).components.schemas[name].properties[field].format).toBe(format)
  })

  it("passes Redocly's recommended lint rules", async () => {
    const config = await createConfig({ extends: ['recommended'] })
    const findings = await lintFromString({ source: text, absoluteRef: file, config })
    expect(findings.map(({ ruleId, message, location }) => [ruleId, message, location[0]?.pointer])).toEqual([])
  })
})
