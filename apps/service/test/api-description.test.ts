import { createConfig, lintFromString } from '@redocly/openapi-core'
import { Ajv2020 } from 'ajv/dist/2020.js'
import openapiTS, { astToString, COMMENT_HEADER } from 'openapi-typescript'
import { beforeAll, describe, expect, it } from 'vitest'
import { formatGeneratedFile } from '../../../libs/feed/generate/files.js'
import { describeApi } from '../generate/open-api.js'

const file = 'docs/openapi.json'

describe('the description of the API', () => {
  let text: string
  beforeAll(async () => void (text = await formatGeneratedFile(file, JSON.stringify(await describeApi()))))

  it('given the code, then the file made of it says the same (else: npm run schemas)', () =>
    expect(text).toMatchFileSnapshot(`../../../${file}`))

  it('given the file, then the types that the console calls the API by are made of it (else: npm run schemas)', async () => {
    const types = 'apps/console/src/api/schema.d.ts'
    const written = COMMENT_HEADER + astToString(await openapiTS(text))
    await expect(await formatGeneratedFile(types, written)).toMatchFileSnapshot(`../../../${types}`)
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
  ])(
    'given a %s, then its schema takes what the service takes, and refuses what it refuses',
    (name, body: object, ...changes: object[]) => {
      const validator = new Ajv2020({ strict: false }).addSchema(JSON.parse(text), 'api')
      const isValid = (given: object) => validator.validate(`api#/components/schemas/${name}`, JSON.parse(JSON.stringify(given)))
      expect([isValid(body), ...changes.map((change) => isValid({ ...body, ...change }))]).toEqual([true, ...changes.map(() => false)])
    },
  )

  it('given the recommended rules of Redocly, then it breaks none', async () => {
    const config = await createConfig({ extends: ['recommended'] })
    const found = await lintFromString({ source: text, absoluteRef: file, config })
    expect(found.map(({ ruleId, message, location }) => [ruleId, message, location[0]?.pointer])).toEqual([])
  })
})
