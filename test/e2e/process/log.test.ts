import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createSandbox, type Sandbox } from '../../../apps/sandbox/src/index.js'
import { buildKeyEntry } from '../../support/service/keys-file.js'
import { buildSignedQuery } from '../../support/vendors/signed-query.js'
import { createApiCaller, buildTestSettings } from '../../support/service/test-settings.js'
import { serve, waitForUrl, type Program } from '../../support/programs/program.js'
import { getRaw, sendRaw } from '../../support/clients/raw-request.js'
import { openTestStore, type TestStore } from '../../support/service/test-store.js'
import { adminAccount, eventually, sdkAppId, secretKey, token } from '../../support/service/world.js'

const apiKey = 'hidden-api-key-1'
const pathSecret = 'hidden-path-of-callbacks-2'
const invalidSecrets = ['hidden-guess-3', 'hidden-basic-4', 'hidden-query-5', 'hidden-path-guess-6', 'hidden-cookie-7', 'hidden-body-8']
const eventTime = 1_774_546_156_000

/** Checks everything that the process logs at the most verbose level, during normal use, misuse, and a key reload. */
describe('the service process', () => {
  let directory: string
  let store: TestStore
  let sandbox: Sandbox
  let program: Program
  let url: string
  const getKeysFilePath = () => join(directory, 'keys.json')
  const writeKeys = (...secrets: string[]) =>
    writeFile(
      getKeysFilePath(),
      JSON.stringify(secrets.map((secret) => buildKeyEntry(secret, ['rooms:read', 'rooms:command', 'admin'], `id of ${secrets.length}`))),
    )
  const getLogLines = () => program.stdout().split('\n').slice(0, -1)

  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'room-ledger-log-'))
    sandbox = createSandbox({ sdkAppId, secretKey, adminAccounts: [adminAccount], createIntervalMs: 0 })
    await sandbox.listen(0)
    store = await openTestStore(directory)
    await writeKeys(apiKey)
    program = serve(directory, {
      ...buildTestSettings(directory, sandbox.url),
      ...store.env,
      LIVE_CALLBACK_PATH_SECRET: pathSecret,
      LIVE_TIMEOUT_MS: '2000',
      EVENTS_KEY_IN_QUERY: 'allow',
      API_KEYS_FILE: getKeysFilePath(),
      LOG_LEVEL: 'trace',
    })
    url = await waitForUrl(program)
  })
  afterAll(async () => {
    program.kill('SIGKILL')
    await program.ended
    await sandbox.close()
    await store.close()
    await rm(directory, { recursive: true, force: true })
  })

  it('logs only a few lines at startup, and logs the routes only at debug level', () => {
    const entries = getLogLines().map((line) => JSON.parse(line) as { level: number; msg: string })
    const infoAndAbove = entries.filter(({ level }) => level >= 30)
    expect(infoAndAbove.length).toBeLessThan(10)
    expect(entries.filter(({ msg }) => msg.startsWith('Mapped')).length).toBeGreaterThan(50)
  })

  const sendCallback = (body: object, path = `/callbacks/live/${pathSecret}`) =>
    fetch(`${url}${path}?${buildSignedQuery()}`, { method: 'POST', body: JSON.stringify(body) }).then(({ status }) => status)
  const get = (path: string, headers: Record<string, string> = {}) => getRaw(url, path, headers).then(({ status }) => status)
  const buildUpdateCallback = (RoomId: string) => ({
    CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo',
    Operator_Account: 'anna',
    RoomInfo: { RoomId, RoomName: 'Name' },
    EventTime: eventTime,
  })

  it('never logs a secret, regardless of where it appears in the request', async () => {
    const call = createApiCaller(apiKey)
    expect((await call(`${url}/v1/rooms`, 'POST', { roomId: 'logged', seatTemplate: 'Karaoke', owner: 'anna' })).status).toBe(202)
    expect(await sendCallback(buildUpdateCallback('logged'))).toBe(200)
    // These requests cover every kind of rejection.
    expect(await get('/v1/rooms', { Authorization: `Bearer ${invalidSecrets[0]}` })).toBe(401)
    expect(await get('/v1/rooms', { Authorization: `Basic ${invalidSecrets[1]}`, Cookie: `session=${invalidSecrets[4]}` })).toBe(401)
    expect(await get(`/v1/rooms?token=${invalidSecrets[2]}&usersig=${invalidSecrets[2]}`, { Authorization: `Bearer ${apiKey}` })).toBe(400)
    expect(await get(`/v1/events/stream?access_token=${invalidSecrets[2]}`)).toBe(401)
    // The key in the query is valid, but it lacks the events:read scope.
    expect(await get(`/v1/events/stream?access_token=${apiKey}`)).toBe(403)
    expect(await get(`/v1/events/stream?access_token=${apiKey}`, { Authorization: `Bearer ${apiKey}` })).toBe(400)
    expect(await get(`/v1/events/stream/more?access_token=${apiKey}`)).toBe(404)
    expect(await get(`/nowhere?Sign=${invalidSecrets[2]}`)).toBe(404)
    expect(await sendCallback(buildUpdateCallback('x'), `/callbacks/live/${invalidSecrets[3]}`)).toBe(403)
    expect(await sendCallback(buildUpdateCallback('x'), `/callbacks/%6Cive/${invalidSecrets[3]}`)).toBe(403)
    expect(await sendCallback(buildUpdateCallback('x'), `/callbacks/live/${pathSecret}/more`)).toBe(404)
    expect(await sendCallback(buildUpdateCallback('x'), `/%63allbacks/live/${pathSecret}x`)).toBe(403)
    expect(
      (await fetch(`${url}/callbacks/live/${pathSecret}?${buildSignedQuery()}`, { method: 'POST', body: `{"${invalidSecrets[5]}` })).status,
    ).toBe(400)
    expect((await call(`${url}/v1/rooms`, 'POST', { [invalidSecrets[5]!]: invalidSecrets[5] })).status).toBe(400)
    // The vendor call fails. Error messages often contain the URL that was called.
    await fetch(`${sandbox.url}/_sandbox/faults`, { method: 'PUT', body: JSON.stringify({ http502: 1 }) })
    expect((await call(`${url}/v1/rooms/logged/owner`, 'PUT', { newOwner: 'ben' })).status).toBe(202)
    await sandbox.close()
    await call(`${url}/v1/rooms/logged/reconcile`, 'POST')
    expect((await call(`${url}/health/ready`, 'GET')).status).toBe(200)

    await eventually(() => getLogLines().filter((line) => line.includes('"/callbacks/live/…"')).length >= 3)
    for (const secret of [apiKey, secretKey, token, pathSecret, ...invalidSecrets]) {
      expect([secret, program.output().includes(secret)]).toEqual([secret, false])
    }
    // The reason for each rejection is still logged.
    expect(program.output()).toMatch(/"client":"127\.0\.0\.1","count":1,"msg":"Credential rejected: The API key is invalid\./)
    expect(program.output()).toMatch(
      /"sender":"127\.0\.0\.1","count":1,"msg":"Callback rejected: Callbacks are not accepted at this path\./,
    )
    expect(program.output()).not.toMatch(/usersig=(?!\[redacted\])/i)
    expect(program.output()).not.toMatch(/Sign=(?!\[redacted\])/i)
  })

  it('writes each log entry as one line of JSON, even if it contains line breaks, escape sequences, or bidi controls', async () => {
    const controlSequences = ['\n', '\r\n', '\u001b[31m', '\u009b31m', '\u0085', '\u2028', '\u202e', '\u0000', '\u007f']
    const forgedEntry = '{"level":60,"msg":"evil"}'
    const sendRawGet = (path: string, extraHeaders = '') =>
      sendRaw(url, `GET ${path} HTTP/1.1\r\nHost: x\r\nConnection: close\r\n${extraHeaders}\r\n`)
    for (const text of controlSequences) {
      const bytes = Buffer.from(`${text}${forgedEntry}`).toString('latin1')
      await sendRawGet(`/v1/rooms/${encodeURIComponent(text + forgedEntry)}`, `Authorization: Bearer ${apiKey}\r\n`)
      await sendRawGet(`/nowhere/${bytes}`)
      await sendRawGet(`/nowhere/\u009b31m${text}`)
      await sendRawGet('/nowhere', `X-Request-Id: ${bytes}\r\n`)
      await sendRawGet('/v1/rooms', `Authorization: Bearer ${apiKey}\r\nOn-Behalf-Of: ${bytes}\r\n`)
      await sendRawGet('/nowhere', `X-Forwarded-For: ${bytes}\r\nUser-Agent: ${bytes}\r\n`)
      await sendRaw(url, `${bytes} / HTTP/1.1\r\n\r\n`)
      await sendCallback({ ...buildUpdateCallback(`room${text}${forgedEntry}`), CallbackCommand: `Live.${text}${forgedEntry}` })
      await sendCallback({ ...buildUpdateCallback(`room${text}${forgedEntry}`), EventTime: 'soon' })
      await sendCallback({ CallbackCommand: 'Live.CallbackAfterDestroyRoom', RoomId: `room${text}`, EventTime: eventTime, EventType: text })
      await sendCallback({ ...buildUpdateCallback(`room${text}`), EventTime: eventTime + 1 })
      await fetch(`${url}/v1/rooms/room${encodeURIComponent(text)}/reconcile`, {
        method: 'POST',
        headers: { Authorization: `Bearer ${apiKey}` },
      })
    }
    await get('/marked-as-the-last')
    await eventually(() => program.stdout().includes('marked-as-the-last'))
    expect(program.stdout()).toContain('nowhere')
    expect(program.stdout().replaceAll('\n', '')).not.toMatch(/[\p{Cc}\p{Zl}\p{Zp}\u202a-\u202e]/u)
    for (const line of getLogLines()) {
      const logEntry = JSON.parse(line)
      expect([line, typeof logEntry.level, logEntry.msg === 'evil']).toEqual([line, 'number', false])
    }
  })

  it('switches to new API keys on SIGHUP, and keeps the previous keys if the file is invalid', async () => {
    const getStatusWithKey = (key: string) => get('/v1/rooms', { Authorization: `Bearer ${key}` })
    await writeKeys('hidden-second-key')
    program.kill('SIGHUP')
    await program.waitForOutput(/API keys reloaded/)
    expect([await getStatusWithKey(apiKey), await getStatusWithKey('hidden-second-key')]).toEqual([401, 200])
    await writeFile(getKeysFilePath(), '[{"id":"eve","sha256":"hidden-hash","scopes":["admin"],"__proto__":{"scopes":["admin"]}}]')
    program.kill('SIGHUP')
    await program.waitForOutput(/API keys not reloaded/)
    expect(await getStatusWithKey('hidden-second-key')).toBe(200)
    expect(program.output()).not.toMatch(/hidden-(second|hash)/)
    expect(program.hasEnded()).toBe(false)
  })

  it('switches to new API keys without a signal', async () => {
    await writeKeys('hidden-third-key')
    await eventually(async () => (await get('/v1/rooms', { Authorization: 'Bearer hidden-third-key' })) === 200)
    expect(await get('/v1/rooms', { Authorization: 'Bearer hidden-second-key' })).toBe(401)
  })
})
