import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { constants, setPriority, tmpdir } from 'node:os'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import { openSqliteEventStore } from '#store/sqlite'
import { startDouble } from '../../../test/double/index.js'
import { eventually } from '../../../test/support/runner/eventually.js'
import { ensureTestSigningKey } from '../../../test/support/service/audit-key.js'
import { callProgram } from '../../../test/support/programs/call-program.js'
import { startService } from '../../../test/support/vendors/sandbox.js'
import { createApiCaller, secretKey, buildTestSettings, writeKey } from '../../../test/support/service/test-settings.js'
import { runProgram, serve, waitForUrl, type Program } from '../../../test/support/programs/program.js'
import { readStoreEvents } from '../../../test/support/service/test-store.js'
import { closedAddress } from '../../../test/support/faults/unreachable.js'

const startedAt = Date.parse('2026-03-01T10:00:00.000Z')
let directory: string
let env: Record<string, string>
beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'room-ledger-import-'))
  await writeKey(directory)
  env = {
    ...buildTestSettings(directory),
    EVENT_STORE_URL: `sqlite:${join(directory, 'ledger.db')}`,
    LIVE_CALLBACK_TOKEN: '',
    LIVE_CALLBACK_UNSIGNED: 'allow',
  }
})
afterEach(() => rmSync(directory, { recursive: true, force: true }))

const buildCreateCallback = (roomId: string, owner: string, at: number): object => ({
  CallbackCommand: 'Live.CallbackAfterCreateRoom',
  RoomId: roomId,
  EventTime: at,
  RoomInfo: { RoomName: 'Morning', Owner_Account: owner, CreateTime: Math.floor(at / 1000) },
})
const buildOwnerChangeCallback = (roomId: string, from: string, to: string, at: number): object => ({
  CallbackCommand: 'Live.CallbackAfterChangeOwner',
  RoomId: roomId,
  EventTime: at,
  OriginalOwner_Account: from,
  CurrentOwner_Account: to,
})
/** Builds callback lines in which each room is created and then changes owner three times. */
const buildCallbackLines = (rooms: number): string[] =>
  Array.from({ length: rooms }, (_, n) => `room-${n}`).flatMap((roomId) => [
    JSON.stringify({ body: buildCreateCallback(roomId, 'a', startedAt) }),
    ...['a', 'b', 'c'].map((from, n, owners) =>
      JSON.stringify({ body: buildOwnerChangeCallback(roomId, from, owners[n + 1] ?? 'd', startedAt + (n + 1) * 1_000) }),
    ),
  ])
const writeInputFile = (content: string | Buffer): string => {
  const file = join(directory, 'past.ndjson')
  writeFileSync(file, content)
  return file
}
const readRejected = (file: string): { line: number; why: string; text: string }[] =>
  readFileSync(`${file}.rejected`, 'utf8')
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line))

/** Starts the import at a low priority, so that it cannot finish before the test observes it on a busy machine. */
const start = (...args: string[]): Program => {
  const program = runProgram(['import', ...args], env, directory)
  setPriority(program.pid, constants.priority.PRIORITY_BELOW_NORMAL)
  return program
}
/** Runs `room-ledger import` and checks that the output contains no stack trace or secret. */
const run = async (...args: string[]) => {
  const result = await callProgram(['import', ...args], env, directory)
  expect(result.stdout + result.stderr).not.toMatch(/^\s+at /m)
  expect(result.stdout + result.stderr).not.toContain(secretKey)
  return result
}
const withService = async (task: (url: string) => Promise<void>): Promise<void> => {
  const service = await startService({ ...env, LOG_LEVEL: 'fatal' })
  try {
    await task(service.url)
  } finally {
    await service.stop()
  }
}
/** Runs the service in a separate process, so that it locks the SQLite file against the command. */
const withServiceProcess = async (task: (url: string) => Promise<void>): Promise<void> => {
  const service = serve(directory, env)
  try {
    await task(await waitForUrl(service))
  } finally {
    service.kill('SIGTERM')
    expect((await service.ended).code).toBe(0)
  }
}
const call = createApiCaller('a-key-for-trying')
const fetchOwnerTrail = async (url: string, roomId: string): Promise<unknown> => {
  const { body } = await call(`${url}/v1/rooms/${roomId}/owners`, 'GET')
  return [body.continuous, body.items.map(({ to }: { to: string }) => to)]
}
const completeTrail = [true, ['a', 'b', 'c', 'd']]
const countStoredEvents = async (): Promise<number> => {
  const store = await openSqliteEventStore(join(directory, 'ledger.db'))
  let count = 0
  for await (const _ of store.readAll({ prefixes: ['room-'] })) {
    count += 1
  }
  await store.close()
  return count
}
const formatSummary = (recorded: number, duplicate: number, rejected = 0, quarantined = 0): string =>
  `${recorded} recorded, ${duplicate} duplicates, ${quarantined} quarantined, 0 stored, 0 ignored, ${rejected} rejected.\n`

describe('importing approval callbacks (before-hooks)', () => {
  it('stores each identical line as a separate callback, and adds no duplicates when the file is imported again', async () => {
    const command = 'Live.CallbackBeforeSendGift'
    env['LIVE_CALLBACK_KEEP'] = command
    const line = JSON.stringify({ body: { CallbackCommand: command, RoomId: 'gifts' }, receivedAt: new Date(startedAt).toISOString() })
    // An import through the service sends 500 lines per request, whereas a direct import processes all 501 in one batch.
    const file = writeInputFile(`${line}\n`.repeat(501))
    const keyFile = join(directory, 'admin.key')
    writeFileSync(keyFile, 'a-key-for-trying')
    const countGifts = async (): Promise<number> => (await readStoreEvents(env['EVENT_STORE_URL']!, 'callbackKept-')).length

    await withService(async (url) => {
      expect((await run(file, '--service', url, '--key-file', keyFile)).code).toBe(0)
    })
    expect(await countGifts()).toBe(501)
    expect((await run(file)).code).toBe(0)
    expect(await countGifts()).toBe(501)
  })
})

describe('importing while the service is stopped', () => {
  it('imports out-of-order callbacks and ignores duplicates from a later import or delivery', async () => {
    const file = writeInputFile(`${buildCallbackLines(20).toReversed().join('\n')}\n`)
    expect(await run(file)).toMatchObject({ code: 0, stdout: formatSummary(80, 0) })
    expect(await run(file)).toMatchObject({ code: 0, stdout: formatSummary(0, 80) })
    expect([existsSync(`${file}.progress`), existsSync(`${file}.rejected`)]).toEqual([false, false])
    await withService(async (url) => {
      for (const roomId of ['room-0', 'room-19']) {
        expect(await fetchOwnerTrail(url, roomId)).toEqual(completeTrail)
      }
      const query = 'SdkAppid=1400000000&CallbackCommand=Live.CallbackAfterCreateRoom&contenttype=json'
      const response = await call(`${url}/callbacks/live?${query}`, 'POST', buildCreateCallback('room-3', 'a', startedAt))
      expect(response).toMatchObject({ status: 200, body: { ActionStatus: 'OK' } })
      expect((await call(`${url}/v1/rooms/room-3/history`, 'GET')).body.items).toHaveLength(4)
    })
  })

  it('imports the valid lines, and writes invalid ones to a file with their line numbers and reasons', async () => {
    const validLines = buildCallbackLines(1)
    const invalidLines: [line: string | Buffer, why: RegExp][] = [
      ['{"body":', /not JSON/],
      ['[]', /must be a JSON object/],
      ['{"body":{},"more":1}', /"more" is not a known field/],
      ['{"body":{},"body":{}}', /body appears more than once/],
      ['{"command":"Live.CallbackAfterCreateRoom"}', /body is required/],
      ['{"body":5}', /body must be/],
      ['{"body":{},"receivedAt":"yesterday"}', /receivedAt must be an RFC 3339/],
      ['{"body":{},"receivedAt":"2999-01-01T00:00:00Z"}', /receivedAt is in the future/],
      ['{"body":{},"command":5}', /command must be a string of valid Unicode/],
      [JSON.stringify({ body: `"${'x'.repeat(300_000)}"` }), /body has 300002 bytes; the limit is/],
      [Buffer.from([0x7b, 0xff, 0x7d]), /not valid UTF-8/],
      [`{"body":"${'x'.repeat(2 * 1024 * 1024)}"}`, /longer than 2097152 bytes/],
    ]
    const lines = ['', ...invalidLines.flatMap(([line], n) => [line, validLines[n] ?? '  '])]
    const file = writeInputFile(Buffer.concat(lines.flatMap((line) => [Buffer.from(line), Buffer.from('\r\n')])))
    const { code, stdout } = await run(file)
    expect([code, stdout]).toEqual([1, expect.stringContaining(formatSummary(4, 0, invalidLines.length))])
    expect(stdout).toContain(`${file}.rejected`)
    const rejected = readRejected(file)
    expect(rejected.map(({ line }) => line)).toEqual(invalidLines.map((_, n) => 2 + 2 * n))
    for (const [n, [, reason]] of invalidLines.entries()) {
      expect(rejected[n]!.why).toMatch(reason)
    }
    expect(rejected[0]!.text).toBe('{"body":')
    expect(statSync(`${file}.rejected`).mode & 0o077).toBe(0)

    expect(await run(file), 'a second run rejects the same').toMatchObject({
      code: 1,
      stdout: expect.stringContaining(formatSummary(0, 4, invalidLines.length)),
    })
    expect(readRejected(file)).toEqual(rejected)
  })

  it('keeps every digit of a long numeric account ID', async () => {
    const file = writeInputFile(
      `\uFEFF{"body":{"CallbackCommand":"Live.CallbackAfterCreateRoom","RoomId":"r","EventTime":${startedAt},"RoomInfo":{"Owner_Account":144115216631667826}}}`,
    )
    expect(await run(file)).toMatchObject({ code: 0, stdout: formatSummary(1, 0) })
    await withService(async (url) => {
      expect((await call(`${url}/v1/rooms/r`, 'GET')).body).toMatchObject({ owner: '144115216631667826' })
      const response = await fetch(`${url}/v1/audit/export`, { headers: { Authorization: 'Bearer a-key-for-trying' } })
      expect(await response.text()).toMatch(/"Owner_Account\\":144115216631667826.*"receivedFrom":"import"/)
    })
  })

  it.each([
    [['missing.ndjson'], 'missing.ndjson cannot be read (ENOENT)'],
    [['.'], 'is a directory'],
    [['past.zip'], 'is compressed. Decompress it first: unzip -p past.zip > past.zip.ndjson'],
    [['cut-off.json'], 'is truncated'],
    [['past.ndjson', '--service', `http://${closedAddress}`], 'must be used together'],
    [['past.ndjson', '--service', `http://${closedAddress}`, '--key-file', 'keys.json'], 'must contain only the secret'],
    [['past.ndjson', '--service', `http://${closedAddress}`, '--key-file', 'secret'], 'no response from'],
  ])('rejects the arguments %j with an explanation and does not import anything', async (args, message) => {
    writeInputFile(buildCallbackLines(1).join('\n'))
    writeFileSync(join(directory, 'past.zip'), 'PK\u0003\u0004')
    writeFileSync(join(directory, 'cut-off.json'), `[${buildCallbackLines(1).join(',')}`)
    writeFileSync(join(directory, 'secret'), 'a-key-for-trying')
    expect(await run(...args)).toEqual({ code: 1, stdout: '', stderr: expect.stringContaining(message) })
    expect(existsSync(join(directory, 'past.ndjson.progress'))).toBe(false)
  })

  it('imports a gzipped, pretty-printed array and rejects only the callback that has no timestamp', async () => {
    const callbacks = [...buildCallbackLines(20).map((line) => JSON.parse(line).body), buildOwnerChangeCallback('room-0', 'd', 'e', 0)]
    const file = writeInputFile(gzipSync(JSON.stringify(callbacks, null, 2)))
    expect(await run(file)).toMatchObject({ code: 1, stdout: expect.stringContaining(formatSummary(80, 0, 1)) })
    expect(readRejected(file)).toEqual([{ line: 81, why: expect.stringMatching(/without a time/), text: expect.stringContaining('"e"') }])
    expect(await countStoredEvents()).toBe(80)
  })

  it('imports into EventStoreDB', async () => {
    const double = await startDouble()
    onTestFinished(() => double.close())
    Object.assign(env, { EVENT_STORE_URL: double.url, AUDIT_SIGNING_KEY_FILE: ensureTestSigningKey() })
    expect(await run(writeInputFile(buildCallbackLines(20).join('\n')))).toMatchObject({ code: 0, stdout: formatSummary(80, 0) })
    await withService(async (url) => expect(await fetchOwnerTrail(url, 'room-7')).toEqual(completeTrail))
  })
})

describe('an interrupted import', () => {
  const lines = buildCallbackLines(6_000)
  const invalidLines = Array.from({ length: 10 }, (_, n) => `{"bad":${n}}`)
  /** An invalid line precedes every 2,400 valid lines. */
  const mixedContent = invalidLines.flatMap((line, n) => [line, ...lines.slice(n * 2_400, (n + 1) * 2_400)]).join('\n')
  const waitForProgress = (file: string) =>
    eventually(() => existsSync(`${file}.progress`) && JSON.parse(readFileSync(`${file}.progress`, 'utf8')).tally.recorded > 0)

  it('resumes after being killed twice without duplicating events or rejected lines', async () => {
    const file = writeInputFile(mixedContent)
    for (let n = 0; n < 2; n += 1) {
      const program = start(file)
      await waitForProgress(file)
      program.kill('SIGKILL')
      await program.ended
    }
    const finalRun = await run(file)
    expect(finalRun.stderr).toMatch(/^Resuming after line \d+\.\n/)
    expect(finalRun.code).toBe(1)
    expect(readRejected(file).map(({ text }) => text)).toEqual(invalidLines)
    expect(await countStoredEvents()).toBe(lines.length)
  })

  it('explains how to resume after SIGINT, and refuses to resume if the file or the target ledger has changed', async () => {
    const file = writeInputFile(mixedContent)
    const program = start(file)
    await waitForProgress(file)
    program.kill('SIGINT')
    expect((await program.ended).code).toBe(1)
    expect(program.stdout()).toMatch(/\nStopped after line \d+\. Run the same command again to continue\.\n$/)

    writeFileSync(file, mixedContent.replace('room-5998', 'room-XXXX'))
    expect(await run(file)).toMatchObject({
      code: 1,
      stdout: '',
      stderr: expect.stringMatching(/has changed since[^]*Delete .*\.progress/),
    })
    writeFileSync(file, mixedContent)
    const originalEnv = { ...env }
    const otherDataDir = join(directory, 'elsewhere')
    Object.assign(env, { DATA_DIR: otherDataDir, EVENT_STORE_URL: `sqlite:${join(otherDataDir, 'other.db')}` })
    expect(await run(file)).toMatchObject({
      code: 1,
      stdout: '',
      stderr: expect.stringMatching(/started with a different ledger \(sqlite:.*ledger\.db\)\. Delete/),
    })
    Object.assign(env, originalEnv)
    for (const suffix of ['', '-wal', '-shm', '-head']) {
      rmSync(join(directory, `ledger.db${suffix}`), { force: true })
    }
    expect(await run(file)).toMatchObject({ code: 1, stdout: '', stderr: expect.stringMatching(/has been replaced since the import/) })
    rmSync(`${file}.progress`)
    writeFileSync(file, [invalidLines[0], ...buildCallbackLines(10)].join('\n'))
    const freshRun = await run(file)
    expect([freshRun.stderr, freshRun.stdout]).toEqual([
      expect.not.stringContaining('Resuming'),
      expect.stringContaining(formatSummary(40, 0, 1)),
    ])
  })
})

describe('importing while the service is running', () => {
  it('suggests --service if the SQLite file is in use, and imports through the service', async () => {
    const file = writeInputFile([...buildCallbackLines(300), 'no line', `{"body":"${'\\u0001'.repeat(50_000)}"}`].join('\n'))
    writeFileSync(join(directory, 'secret'), 'a-key-for-trying\n')
    writeFileSync(join(directory, 'other'), 'no-such-key\n')
    await withServiceProcess(async (url) => {
      expect(await run(file)).toMatchObject({
        code: 1,
        stdout: '',
        stderr: expect.stringMatching(/in use by another process[^]*--service URL and --key-file FILE/),
      })
      expect(await run(file, '--service', url, '--key-file', 'other')).toMatchObject({
        code: 1,
        stderr: expect.stringMatching(/rejected the key in other/),
      })
      const serviceArgs = ['--service', url, '--key-file', 'secret']
      expect(await run(file, ...serviceArgs)).toMatchObject({ code: 1, stdout: expect.stringContaining(formatSummary(1_200, 0, 2)) })
      expect(readRejected(file).map(({ line, why }) => [line, why])).toEqual([
        [1_201, 'the line is not JSON'],
        [1_202, expect.stringMatching(/more than 250000 bytes as JSON/)],
      ])
      expect(await run(file, ...serviceArgs)).toMatchObject({ code: 1, stdout: expect.stringContaining(formatSummary(0, 1_200, 2)) })
      expect(await fetchOwnerTrail(url, 'room-299')).toEqual(completeTrail)
    })
  })
})
