import { get } from 'node:http'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { csvColumns, readExportLines, createTrustedKeyLookup, verifyExport } from '#audit/export'
import { createFlowWorld } from '../../support/service/flow-world.js'
import type { World } from '../../support/service/world.js'

interface Row {
  readonly index?: number
  readonly leaf: string
  readonly content: {
    readonly id: string
    readonly stream: string
    readonly type: string
    readonly data: Readonly<Record<string, unknown>>
  }
}

describe('the audit export', () => {
  let world: World
  let vkey: string
  const downloadExport = async (query: string): Promise<string> => {
    const response = await fetch(`${world.url}/v1/audit/export?${query}`, { headers: { Authorization: `Bearer ${world.secret}` } })
    // The byte order mark must be kept, because the tests check for it.
    const body = Buffer.from(await response.arrayBuffer()).toString()
    expect([response.status, body.slice(0, 300)]).toEqual([200, expect.anything()])
    return body
  }
  const parseLines = (body: string) =>
    body
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line))
  const parseRows = (body: string): Row[] => parseLines(body).slice(1, -1)
  const verify = async (body: string, olderCheckpoint?: string) => {
    const keyLookup = createTrustedKeyLookup(vkey)
    if (!keyLookup.ok) {
      throw new Error(keyLookup.why)
    }
    const generateChunks = async function* () {
      yield Buffer.from(body)
    }
    return verifyExport(readExportLines(generateChunks()), { trust: keyLookup.trust, old: olderCheckpoint })
  }
  const sendCommand = (method: 'post' | 'put' | 'patch' | 'delete', path: string, body?: object) =>
    world.api(method, path).set('Prefer', 'wait=30').send(body)

  beforeAll(async () => {
    world = await createFlowWorld()
    vkey = (await world.api('get', '/v1/audit/public-key?format=vkey')).text
    await sendCommand('post', '/v1/rooms', {
      roomId: 'export-1',
      seatTemplate: 'Karaoke',
      owner: 'anna',
      reason: '=HYPERLINK("http://evil")',
    })
    await sendCommand('put', '/v1/rooms/export-1/owner', { newOwner: 'ben', reason: '<script>alert(1)</script> \u202e' })
    await sendCommand('post', '/v1/rooms', { roomId: 'export-2', seatTemplate: 'Karaoke', owner: 'carl', roomName: 'a, "b"\r\nc' })
    await sendCommand('delete', '/v1/rooms/export-2')
  })
  afterAll(() => world.close())

  it('contains every audited event recorded before the request and passes verification', async () => {
    const olderCheckpoint = (await world.api('get', '/v1/audit/checkpoints/latest')).text
    const body = await downloadExport('')
    const [header] = parseLines(body)
    expect(header).toMatchObject({ roomLedgerExport: 1, filtered: false, filter: {} })
    const last = parseRows(body).findLast(({ content }) => content.stream === 'auditAccess')
    expect(last?.content.data).toMatchObject({ path: '/v1/audit/checkpoints/latest', status: 200 })
    expect(parseRows(body).filter(({ content }) => content.stream === 'room-export-1').length).toBeGreaterThanOrEqual(6)
    expect(await verify(body, olderCheckpoint)).toMatchObject({ ok: true, findings: [] })
  })

  it('includes a proof with each row of a filtered export and passes verification', async () => {
    const roomExport = await downloadExport('roomId=export-1')
    expect(new Set(parseRows(roomExport).map(({ content }) => content.stream))).toEqual(new Set(['room-export-1']))
    expect(await verify(roomExport)).toMatchObject({ ok: true, filtered: true })
    const accountExport = await downloadExport('roomId=export-1&account=ben&types=OwnerChanged')
    expect(parseRows(accountExport).map(({ content }) => [content.type, content.data['to']])).toEqual([['OwnerChanged', 'ben']])
    expect(await verify(accountExport)).toMatchObject({ ok: true, events: 1 })
    const emptyExport = await downloadExport('from=2090-01-01T00:00:00Z')
    expect(await verify(emptyExport)).toMatchObject({ ok: true, events: 0 })
    const timeFilteredExport = await downloadExport(`roomId=export-1&from=${encodeURIComponent(world.startedAt.replace('Z', '+00:00'))}`)
    expect(parseRows(timeFilteredExport)).toHaveLength(parseRows(roomExport).length)
  })

  it('resumes an interrupted export so that the two parts add up to the full export', async () => {
    for (const query of ['', 'roomId=export-1']) {
      const fullExport = await downloadExport(query)
      const { size } = parseLines(fullExport)[0]
      const receivedLines = fullExport.split(/(?<=\n)/).slice(0, 3)
      const after = JSON.parse(receivedLines.at(-1)!).content.id
      expect(receivedLines.join('') + (await downloadExport(`${query}&size=${size}&after=${after}`))).toBe(fullExport)
    }
  })

  it('writes one CSV line per event and escapes spreadsheet formulas', async () => {
    const { size } = parseLines(await downloadExport(''))[0]
    const csv = await downloadExport(`format=csv&roomId=export-1&size=${size}`)
    const [header, ...rows] = csv.split('\r\n')
    expect(header).toBe(csvColumns.join(','))
    expect(rows.at(-1)).toBe('')
    expect(csv).toContain(`"'=HYPERLINK(""http://evil"")"`)
    expect(csv).not.toMatch(/(^|,)"?=/m)
    expect(await downloadExport(`format=csv&bom=true&roomId=export-1&size=${size}`)).toBe(`\ufeff${csv}`)
    const { headers } = await world.api('get', `/v1/audit/export?format=csv&roomId=export-1`)
    expect([headers['content-type'], headers['content-disposition']]).toEqual([
      'text/csv; charset=utf-8; header=present',
      expect.stringMatching(/^attachment; filename="room-ledger-\d+\.csv"$/),
    ])
  })

  it.each([
    ['an unknown room', 'roomId=export-none', 404, undefined],
    ['an unknown format', 'format=pdf', 400, 'format'],
    ['an unknown type', 'types=OwnerChange', 400, 'types'],
    ['an invalid time', 'from=yesterday', 400, 'from'],
    ['a reversed time range', 'from=2026-01-02T00:00:00Z&to=2026-01-01T00:00:00Z', 400, 'to'],
    ['a size that matches no checkpoint', 'size=999999999', 400, 'size'],
    ['a resume position without a size', 'after=x', 400, 'after'],
    ['a byte order mark for NDJSON', 'bom=true', 400, 'bom'],
    ['an unknown field', 'room=x', 400, 'room'],
    ['an invalid room ID', `roomId=${'%F0%9F%92%A5'.repeat(13)}`, 400, 'roomId'],
  ])('rejects %s before sending any data', async (_, query, status, field) => {
    const response = await world.api('get', `/v1/audit/export?${query}`)
    expect([response.status, response.type]).toEqual([status, 'application/problem+json'])
    expect(Object.keys(response.body.errors ?? {})).toEqual(field === undefined ? [] : [field])
  })

  it('rejects a resume position that is not in this export', async () => {
    const otherExport = await downloadExport('roomId=export-2')
    const { size } = parseLines(otherExport)[0]
    for (const after of ['x', parseRows(otherExport)[0]!.content.id]) {
      const response = await world.api('get', `/v1/audit/export?roomId=export-1&size=${size}&after=${after}`)
      expect([response.status, response.body.errors]).toEqual([400, { after: [expect.any(String)] }])
    }
  })

  it('keeps serving exports after a client disconnects in the middle of a download', async () => {
    await new Promise<void>((resolve) => {
      get(`${world.url}/v1/audit/export`, { headers: { Authorization: `Bearer ${world.secret}` } }, (response) => {
        response.once('data', () => void response.destroy())
        response.once('close', resolve)
      })
    })
    expect((await world.api('head' as 'get', '/v1/audit/export')).status).toBe(200)
    expect(await verify(await downloadExport('roomId=export-2'))).toMatchObject({ ok: true })
  })

  it('renders the owner history as a report with escaped values and a restrictive CSP', async () => {
    const { status, headers, text: page } = await world.api('get', '/v1/audit/report?roomId=export-1')
    expect([status, headers['content-type']]).toEqual([200, 'text/html; charset=utf-8'])
    expect(headers['content-security-policy']).toMatch(/^default-src 'none'; style-src 'sha256-[^']+'; base-uri/)
    expect(page).toContain('The owner trail is continuous')
    expect(page).toContain('&lt;script&gt;alert(1)&lt;/script&gt; \\u{202e}')
    expect(page).not.toContain('<script')
    for (const expectedText of ['anna', 'ben', '=HYPERLINK(&quot;http://evil&quot;)', ', event ']) {
      expect(page).toContain(expectedText)
    }
    expect((await world.api('get', '/v1/audit/report?roomId=export-none')).status).toBe(404)
    for (const query of ['', '?roomId=export-1&zone=Mars', '?roomId=export-1&at=noon']) {
      expect((await world.api('get', `/v1/audit/report${query}`)).status).toBe(400)
    }
  })
})
