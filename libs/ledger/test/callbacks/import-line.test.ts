import { describe, expect, it } from 'vitest'
import { parseImportLine } from '../../src/callbacks/import-line.js'

const now = '2026-04-01T00:00:00.000Z'
const receivedAt = '2026-03-01T10:00:00.310Z'
const unixMs = Date.parse(receivedAt)
const body =
  '{"CallbackCommand":"Live.CallbackAfterChangeOwner","RoomId":"Größe \\"1\\"","CurrentOwner_Account":144115216631667826,"EventTime":1772359200000}'
const query = 'SdkAppid=1400000000&CallbackCommand=Live.CallbackAfterChangeOwner&contenttype=json&ClientIP=192.0.2.7&OptPlatform=RESTAPI'
const queryFields = { command: 'Live.CallbackAfterChangeOwner', clientIp: '192.0.2.7', optPlatform: 'RESTAPI' }
const wholeSecondReceipt = { receivedAt: '2026-03-01T10:00:00.000Z' }
const json = JSON.stringify
/** Escapes a variable as nginx does in a log without `escape=json` (ngx_http_log_escape). */
const escapeLikeNginx = (text: string): string =>
  [...Buffer.from(text)]
    .map((byte) =>
      byte < 32 || byte > 126 || byte === 34 || byte === 92
        ? `\\x${byte.toString(16).toUpperCase().padStart(2, '0')}`
        : String.fromCharCode(byte),
    )
    .join('')
const nginx = { time_iso8601: '2026-03-01T10:00:00+00:00', remote_addr: '203.0.113.7', status: 200 }

describe('parseImportLine', () => {
  it.each<[string, string, object]>([
    ['a bare callback', body, {}],
    ['nginx', json({ ...nginx, request_uri: `/callbacks/live?${query}`, request_body: body }), { ...queryFields, ...wholeSecondReceipt }],
    [
      'nginx with a request line',
      json({ msec: '1772359200.310', request: `POST /c?${query} HTTP/1.1`, body }),
      { ...queryFields, receivedAt },
    ],
    [
      'nginx with $args',
      json({ time_local: '01/Mar/2026:18:00:00 +0800', args: query, request_body: body }),
      { ...queryFields, ...wholeSecondReceipt },
    ],
    [
      'nginx without a query',
      json({ ...nginx, request_time: '0.004', request_body: body }),
      { clientIp: '203.0.113.7', ...wholeSecondReceipt },
    ],
    ['nginx without escape=json', `{"time":"${nginx.time_iso8601}","request_body":"${escapeLikeNginx(body)}"}`, wholeSecondReceipt],
    ['Docker json-file', json({ log: `${body}\n`, stream: 'stdout', time: '2026-03-01T10:00:00.310123456Z' }), { receivedAt }],
    [
      'nginx in a container',
      json({ log: `${json({ ...nginx, request_body: body })}\n`, time: receivedAt }),
      { clientIp: '203.0.113.7', ...wholeSecondReceipt },
    ],
    ['containerd', `2026-03-01T18:00:00.310123456+08:00 stdout F ${body}`, { receivedAt }],
    ['Fluent Bit, as text', json({ date: 1772359200.31, log: body }), { receivedAt }],
    ['Fluent Bit, parsed', `{"date":1772359200.31,${body.slice(1, -1)},"kubernetes":{"pod":"a"}}`, { receivedAt }],
    ['Fluent Bit, to a file', `docker.0: [1772359200.310000000, ${json({ log: body })}]`, { receivedAt }],
    ['Logstash', `{"@timestamp":"${receivedAt}","@version":"1","message":${json(body)}}`, { receivedAt }],
    ['CloudWatch', json({ timestamp: unixMs, message: body, ingestionTime: unixMs + 900 }), { receivedAt }],
    ['CloudWatch Logs Insights', json({ '@timestamp': '2026-03-01 10:00:00.310', '@message': body }), { receivedAt }],
    ['CloudWatch Logs Insights as CSV', `2026-03-01 10:00:00.310,"${body.replaceAll('"', '""')}",api/stream`, { receivedAt }],
    ['CloudWatch, exported to S3', `${receivedAt} ${body}`, { receivedAt }],
    ['PHP, with the body as a JSON string', `2026-03-01 18:00:00 收到回调:${json(body)}`, {}],
    ['PHP, encoded twice', `callback ${json(json(body))} []`, {}],
    ['journald', json({ __REALTIME_TIMESTAMP: `${unixMs}123`, MESSAGE: body }), { receivedAt }],
  ])('extracts the callback and its request details from the log format: %s', (_label, line, expectedFields) => {
    const {
      command,
      clientIp,
      optPlatform,
      receivedAt: at,
      mayBeLocalTime = false,
      ...otherFields
    } = parseImportLine(line, now) as unknown as Record<string, unknown>
    expect(mayBeLocalTime).toBe(/\d-\d\d \d\d:[\d:.]+[",]/.test(line))
    expect(otherFields).toEqual({ receivedFrom: 'import', body })
    const requestDetails = { command, clientIp, optPlatform, receivedAt: at }
    expect(requestDetails).toEqual({
      command: queryFields.command,
      clientIp: undefined,
      optPlatform: undefined,
      receivedAt: undefined,
      ...expectedFields,
    })
  })

  it('preserves the fields of a line that is already in the import format', () => {
    expect(parseImportLine(json({ body, receivedAt, ...queryFields }), now)).toEqual({
      receivedFrom: 'import',
      body,
      receivedAt,
      ...queryFields,
    })
  })

  it('prefers the command in the body over the command in the URL', () => {
    const line = json({ ...nginx, request_uri: `/?${query.replace('ChangeOwner', 'CreateRoom')}`, request_body: body })
    expect(parseImportLine(line, now)).toMatchObject({ body, ...queryFields })
  })

  it('uses the command in the URL if the body has none', () => {
    const bodyWithoutCommand = '{"RoomId":"r","CurrentOwner_Account":"ben"}'
    const line = json({ ...nginx, request_uri: `/callbacks/live?${query}`, request_body: bodyWithoutCommand })
    expect(parseImportLine(line, now)).toMatchObject({ body: bodyWithoutCommand, ...queryFields })
  })

  it.each([
    ['a logged request that got a 403', json({ ...nginx, status: '403', request_body: body }), /rejected with 403/],
    ['a misspelled field', json({ body, recievedAt: receivedAt }), /"recievedAt" is not a known field/],
    ['a log without a callback', json({ log: 'started {}', time: receivedAt }), /contains no callback/],
    ['plain text', 'started', /not JSON/],
    ['a partial callback from a long line that Docker split', json({ log: body.slice(0, 40), time: receivedAt }), /contains no callback/],
  ])('rejects %s', (_label, line, expectedMessage) => {
    expect(parseImportLine(line, now)).toEqual({ why: expect.stringMatching(expectedMessage) })
  })

  it.each<(id: number) => string>([
    (id) => json({ ...nginx, request_uri: `/hook?SdkAppid=${id}&contenttype=json`, request_body: body }),
    (id) => json({ log: json({ args: `sdkappid=${id}`, request_body: body }), time: receivedAt }),
    (id) => json({ time: receivedAt, query: { SdkAppid: String(id) }, payload: body }),
    (id) => `{"sdk_app_id":${id},${body.slice(1)}`,
    (id) => `POST /hook?SdkAppid=${id}&Sign=${'a'.repeat(200)} ${json(body)}`,
    (id) => `${body} url=/hook?SdkAppid=${id}`,
  ])('accepts only the callbacks of its own application (%#)', (buildLine) => {
    expect(parseImportLine(buildLine(1400000000), now, 1400000000)).toMatchObject({ body })
    expect(parseImportLine(buildLine(1400009999), now, 1400000000)).toEqual({ why: expect.stringContaining('SdkAppid') })
  })

  it('does not mistake text in the body for the application ID', () => {
    const line = json({ ...nginx, request_body: body.replace('Größe', '?SdkAppid=1400009999') })
    expect(parseImportLine(line, now, 1400000000)).toHaveProperty('body')
  })

  it('searches for a callback at most six levels deep in nested JSON', () => {
    const nestBody = (depth: number): string => (depth === 0 ? body : `{"record":${nestBody(depth - 1)}}`)
    expect(parseImportLine(nestBody(6), now)).toMatchObject({ body })
    expect(parseImportLine(nestBody(7), now)).toEqual({ why: expect.stringMatching(/contains no callback/) })
  })
})
