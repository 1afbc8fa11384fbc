import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { BlobReader, TextWriter, ZipReader } from '@zip.js/zip.js'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import openApi from '../../../../docs/openapi.json' with { type: 'json' }
import { createMarkedLedger, credentials, data, getApiKey, secrets, type MarkedLedger } from './marked-ledger.js'
import { buildPathParameters, buildRequests } from './requests.js'

const noCredential = 'none'

/** The reads come first, because the writes change the marked data, and the deletions last. */
const methodOrder = ['get', 'patch', 'put', 'post', 'delete']
const routes = Object.entries(openApi.paths)
  .flatMap(([path, operations]) =>
    Object.entries(operations).map(([method, { operationId, parameters = [] }]) => ({
      call: `${method.toUpperCase()} ${path}`,
      method,
      path,
      operationId,
      formats: parameters.find(({ name }) => name === 'format')?.schema.enum ?? [undefined],
    })),
  )
  .toSorted((a, b) => methodOrder.indexOf(a.method) - methodOrder.indexOf(b.method))

const splitList = (cell: string): string[] => cell.split(', ').filter((item) => item !== '')
const rows = Array.from(
  readFileSync(join(import.meta.dirname, 'who-sees-what.md'), 'utf8').matchAll(/^\| `([A-Z]+ \S+)` \| (.*?) \| ?(.*?) ?\|$/gm),
  ([, call, who, sees]) => ({ call, who: splitList(who!), sees: splitList(sees!) }),
)

/** Returns what the table lets a credential see, or undefined if it may not call the route. */
const lookUp = (call: string, credential: string): readonly string[] | undefined => {
  const names = [credential, ...(credential === 'owner' ? ['events:read'] : []), 'anyone']
  const [match] = names.flatMap((name) => rows.filter((row) => row.call === call && row.who.includes(name)))
  return match?.sees
}

const findMarkers = (text: string, markers: Readonly<Record<string, string | readonly string[]>>): string[] =>
  Object.keys(markers).filter((name) => [markers[name]!].flat().some((marker) => text.includes(marker)))

describe('who sees what', () => {
  let ledger: MarkedLedger
  beforeAll(async () => void (ledger = await createMarkedLedger()))
  afterAll(() => ledger.close())

  const readBody = async (response: Response): Promise<string> => {
    const type = response.headers.get('content-type') ?? ''
    if (type.includes('zip')) {
      const files = await new ZipReader(new BlobReader(await response.blob())).getEntries()
      return (await Promise.all(files.map((file) => file.getData(new TextWriter())))).join()
    }
    if (!type.includes('event-stream')) {
      return response.text()
    }
    let text = ''
    for await (const chunk of response.body!.pipeThrough(new TextDecoderStream())) {
      text += chunk
      if (text.includes(`"cursor":"${ledger.cursor}"`)) {
        break
      }
    }
    return text
  }

  /** Returns the markers in the responses of every format, without those that the request itself has. */
  const observe = async ({ method, path, operationId, formats }: (typeof routes)[number], credential: string) => {
    const { query = '', body, parameters, failsWith } = buildRequests(ledger)[operationId] ?? {}
    const values = { ...buildPathParameters(ledger, path), ...parameters }
    const url = `${ledger.world.url}${path.replaceAll(/\{(\w+)\}/g, (_, name) => values[name]!)}?${query}`
    const headers = {
      'Content-Type': 'application/json',
      ...(credential !== noCredential && { Authorization: `Bearer ${getApiKey(credential)}` }),
    }
    let [text, isDenied] = ['', false]
    for (const format of formats) {
      const response = await fetch(format ? `${url}&format=${format}` : url, {
        method: method.toUpperCase(),
        headers,
        ...(body && { body: JSON.stringify(body) }),
      })
      text += JSON.stringify([...response.headers]) + (await readBody(response))
      isDenied = [401, 403].includes(response.status)
      expect(response.ok || isDenied || response.status === failsWith, `${operationId} as ${credential}: ${text.slice(-500)}`).toBe(true)
    }
    const ownMarkers = findMarkers(url + JSON.stringify(body), data)
    const seen = [...findMarkers(text, data).filter((name) => !ownMarkers.includes(name)), ...findMarkers(text, secrets)]
    return { isDenied, seen }
  }

  it('has a row for each route of the OpenAPI document, and no secret in any row', () => {
    expect(new Set(rows.map(({ call }) => call))).toEqual(new Set(routes.map(({ call }) => call)))
    expect(rows.flatMap(({ sees }) => sees).filter((name) => !(name in data))).toEqual([])
  })

  it('shows each credential only what the table says, and each class of data to someone', async () => {
    const violations: string[] = []
    const seenClasses = new Set<string>()

    for (const route of routes) {
      for (const credential of [noCredential, ...credentials]) {
        const allowedClasses = lookUp(route.call, credential)
        const { isDenied, seen } = await observe(route, credential)
        const problems = seen.filter((name) => !allowedClasses?.includes(name)).map((name) => `shows ${name} to`)
        if (isDenied !== (allowedClasses === undefined)) {
          problems.push(isDenied ? 'denies' : 'admits')
        }
        violations.push(...problems.map((problem) => `${route.call} ${problem} ${credential}`))
        seen.forEach((name) => seenClasses.add(name))
      }
    }

    expect(violations).toEqual([])
    expect(seenClasses).toEqual(new Set(Object.keys(data)))
  })
})
