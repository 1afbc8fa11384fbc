import { existsSync, linkSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs'
import { once } from 'node:events'
import { createServer, request, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { callProgram } from '../../../test/support/programs/call-program.js'
import { runProgram, serve, waitForUrl, type Program } from '../../../test/support/programs/program.js'
import { adminAccount, sdkAppId, secretKey, buildTestSettings, token, writeKey } from '../../../test/support/service/test-settings.js'
import { createSandbox, type Sandbox } from '../../../test/support/vendors/sandbox.js'
import { closedAddress } from '../../../test/support/faults/unreachable.js'

describe('the CLI, when exporting or verifying a ledger', () => {
  let directory: string
  let sandbox: Sandbox
  let service: Program
  let url: string
  let secret: string
  let relay: Server
  /** The byte counts at which the relay truncates responses. Each successful response consumes one entry. */
  const truncationPoints: number[] = []
  const pathTo = (name: string): string => join(directory, name)
  const countLines = (name: string): number => readFileSync(pathTo(name), 'utf8').trimEnd().split('\n').length
  const run = (args: readonly string[], env: Record<string, string> = {}) => callProgram(args, env, directory)
  const callApi = async (path: string, method = 'GET', body?: object): Promise<string> => {
    const headers = { Authorization: `Bearer ${secret}`, Prefer: 'wait=10', ...(body && { 'Content-Type': 'application/json' }) }
    const response = await fetch(`${url}${path}`, { method, headers, ...(body && { body: JSON.stringify(body) }) })
    expect(response.ok).toBe(true)
    return response.text()
  }
  const buildExportArgs = (outputFile: string) => {
    const { port } = relay.address() as AddressInfo
    return ['export', '--url', `http://127.0.0.1:${port}`, '--key-file', 'secret', '--out', pathTo(outputFile)]
  }
  const runExport = (outputFile: string, ...extraArgs: string[]) => run([...buildExportArgs(outputFile), ...extraArgs])

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'room-ledger-export-'))
    sandbox = createSandbox({ sdkAppId, secretKey, adminAccounts: [adminAccount], createIntervalMs: 0 })
    await sandbox.listen(0)
    ;({ secret } = await writeKey(directory))
    writeFileSync(pathTo('secret'), `${secret}\n`)
    service = serve(directory, { ...buildTestSettings(directory, sandbox.url), EVENT_STORE_URL: `sqlite:${pathTo('ledger.db')}` })
    url = await waitForUrl(service)
    sandbox.setCallback(`${url}/callbacks/live`, token)
    for (const roomId of ['one', 'two', 'three']) {
      await callApi('/v1/rooms', 'POST', { roomId, seatTemplate: 'Karaoke', owner: 'anna', reason: `for ${roomId}` })
    }
    // Save the checkpoint the way PowerShell does: as UTF-16 with CRLF line endings.
    writeFileSync(
      pathTo('old.txt'),
      Buffer.from(`\uFEFF${(await callApi('/v1/audit/checkpoints/latest')).replaceAll('\n', '\r\n')}`, 'utf16le'),
    )
    writeFileSync(pathTo('key.vkey'), await callApi('/v1/audit/public-key?format=vkey'))
    writeFileSync(pathTo('key.pem'), await callApi('/v1/audit/public-key'))
    await callApi('/v1/rooms/one/owner', 'PUT', { newOwner: 'ben' })
    relay = createServer((clientRequest, response) => {
      request(`${url}${clientRequest.url}`, { headers: clientRequest.headers }, (upstream) => {
        const maxBytes = upstream.statusCode === 200 ? (truncationPoints.shift() ?? Infinity) : Infinity
        response.writeHead(upstream.statusCode!, upstream.headers)
        let sentBytes = 0
        upstream.on('data', (chunk: Buffer) => {
          if (sentBytes + chunk.length <= maxBytes) {
            response.write(chunk)
          } else {
            response.write(chunk.subarray(0, maxBytes - sentBytes), () => response.destroy())
          }
          sentBytes += chunk.length
        })
        upstream.on('end', () => void (sentBytes <= maxBytes && response.end()))
      }).end()
    }).listen(0, '127.0.0.1')
    await once(relay, 'listening')
    // Several tests read these two exports.
    await runExport('all.ndjson')
    await runExport('room-one.ndjson', '--room', 'one')
  })
  afterAll(async () => {
    relay.close()
    service.kill('SIGTERM')
    await service.ended
    await sandbox.close()
    rmSync(directory, { recursive: true, force: true })
  })

  it('verifies a full export with each supported key format, and checks it against an older checkpoint', async () => {
    expect(await runExport('full.ndjson')).toMatchObject({ code: 0, stdout: expect.stringMatching(/full\.ndjson: \d+ events\. Verify it/) })
    expect(existsSync(pathTo('full.ndjson.part'))).toBe(false)
    const vkey = readFileSync(pathTo('key.vkey'), 'utf8').trim()
    const verifiedResult = {
      code: 0,
      stdout: expect.stringMatching(/^Verified: \d+ events\. This is the complete ledger room-ledger\.local\/tests/),
    }
    expect(await run(['verify', pathTo('full.ndjson'), '--key', pathTo('key.vkey')])).toMatchObject(verifiedResult)
    expect(await run(['verify', pathTo('full.ndjson'), '--key', vkey, '--rotations', pathTo('public-keys.json')])).toMatchObject({
      code: 2,
    })
    writeFileSync(pathTo('public-keys.json'), await callApi('/v1/audit/public-keys'))
    expect(await run(['verify', pathTo('full.ndjson'), '--key', vkey, '--rotations', pathTo('public-keys.json')])).toMatchObject(
      verifiedResult,
    )
    const checkpointResult = await run(['verify', pathTo('full.ndjson'), '--key', pathTo('key.pem'), '--checkpoint', pathTo('old.txt')])
    expect(checkpointResult).toMatchObject(verifiedResult)
    expect(checkpointResult.stdout).toMatch(/is consistent with the older checkpoint, which covers \d+ events/)
    expect(checkpointResult.stderr).toMatch(/Verifying: \d+ of \d+ kB/)
    const pemArgs = ['verify', pathTo('full.ndjson'), '--key', pathTo('key.pem'), '--origin']
    expect(await run([...pemArgs, 'other.example'])).toMatchObject({
      code: 1,
      stdout: expect.stringContaining('belongs to the ledger room-ledger.local'),
    })
  })

  it('accepts Unix milliseconds in --from and --to, as the API does', async () => {
    expect(await runExport('range.ndjson', '--from', '1772323200000', '--to', '2126-03-01 08:00:00+08:00')).toMatchObject({ code: 0 })

    const [header] = readFileSync(pathTo('range.ndjson'), 'utf8').split('\n')
    expect(JSON.parse(header!).filter).toEqual({ from: '2026-03-01T00:00:00.000Z', to: '2126-03-01T00:00:00.000Z' })
  })

  it.each([
    ['--from', 'yesterday', 'must be a timestamp with a time zone'],
    ['--to', '2026-03-02T00:00:00', 'must be a timestamp with a time zone'],
    ['--to', '2026-03-02', 'must be a timestamp with a time zone'],
    ['--from', '2026-02-30T00:00:00Z', 'must be a timestamp with a time zone'],
    ['--subject', '', 'must not be blank'],
    ['--room', ' ', 'must not be blank'],
  ])('rejects %s "%s" before it downloads anything', async (option, value, problem) => {
    expect(await runExport('none.ndjson', option, value)).toMatchObject({
      code: 2,
      stderr: expect.stringContaining(`${option} ${problem}`),
    })
    expect(existsSync(pathTo('none.ndjson.part'))).toBe(false)
  })

  it('exits with code 1 for an altered or truncated file, and names the altered line', async () => {
    const lines = readFileSync(pathTo('all.ndjson'), 'utf8').split('\n')
    const index = lines.findIndex((line) => line.includes('anna'))
    writeFileSync(pathTo('altered.ndjson'), lines.with(index, lines[index]!.replace('anna', 'mall')).join('\n'))
    const { code, stdout } = await run(['verify', pathTo('altered.ndjson'), '--key', pathTo('key.vkey')])
    expect([code, stdout]).toEqual([
      1,
      expect.stringMatching(
        new RegExp(String.raw`^NOT VERIFIED: 1 problem[^]*\n- Line ${index + 1} \(event [\da-f-]{36}\) was altered: its content`),
      ),
    ])
    writeFileSync(pathTo('cut.ndjson'), `${lines.slice(0, 4).join('\n')}\n`)
    expect(await run(['verify', pathTo('cut.ndjson'), '--key', pathTo('key.vkey')])).toMatchObject({
      code: 1,
      stdout: expect.stringContaining('cut off'),
    })
  })

  it('resumes an interrupted download and completes the file', async () => {
    truncationPoints.push(2_000, 5_000)
    expect(await runExport('cut-twice.ndjson', '--room', 'one')).toMatchObject({ code: 0 })
    expect(truncationPoints).toEqual([])
    expect(await run(['verify', pathTo('cut-twice.ndjson'), '--key', pathTo('key.vkey')])).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/without gaps[^]*sealed/),
    })
  })

  it('resumes a partial download from an earlier run, discarding its incomplete last line', async () => {
    const fullExport = readFileSync(pathTo('room-one.ndjson'), 'utf8')
    writeFileSync(pathTo('left.ndjson.part'), fullExport.slice(0, fullExport.length / 2))
    expect(await runExport('left.ndjson', '--room', 'one')).toMatchObject({ code: 0 })
    expect(readFileSync(pathTo('left.ndjson'), 'utf8')).toBe(fullExport)
    writeFileSync(pathTo('left-2.ndjson.part'), fullExport)
    expect(await runExport('left-2.ndjson', '--room', 'one')).toMatchObject({ code: 0 })
    writeFileSync(pathTo('other.ndjson.part'), fullExport.slice(0, fullExport.length / 2))
    expect(await runExport('other.ndjson', '--room', 'two')).toMatchObject({ code: 2, stderr: expect.stringContaining('remove it') })
    expect(existsSync(pathTo('other.ndjson'))).toBe(false)
  })

  it("starts over if the ledger's notes have changed since the partial download", async () => {
    const [header, row] = readFileSync(pathTo('room-one.ndjson'), 'utf8').split('\n')
    writeFileSync(pathTo('outdated.ndjson.part'), `${JSON.stringify({ ...JSON.parse(header!), notes: ['Outdated'] })}\n${row}\n`)
    expect(await runExport('outdated.ndjson', '--room', 'one')).toMatchObject({ code: 0 })
    expect(await run(['verify', pathTo('outdated.ndjson'), '--key', pathTo('key.vkey')])).toMatchObject({ code: 0 })
  })

  it('rejects an export that has no closing signature, but accepts it with a warning if --allow-unsealed is set', async () => {
    const [header, ...rows] = readFileSync(pathTo('room-one.ndjson'), 'utf8').trimEnd().split('\n')
    const { checkpoint } = JSON.parse(rows.at(-1)!)
    writeFileSync(pathTo('bare.ndjson'), `${header!.replace(',"sealed":true', '')}\n${JSON.stringify({ checkpoint, events: 0 })}\n`)
    const verifyArgs = ['verify', pathTo('bare.ndjson'), '--key', pathTo('key.vkey')]
    expect(await run(verifyArgs)).toMatchObject({ code: 1, stdout: expect.stringMatching(/^NOT VERIFIED[^]*no seal/) })
    expect(await run([...verifyArgs, '--allow-unsealed'])).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/^Verified: 0 events[^]*Warning: the export is not sealed/),
    })
  })

  it('exits with code 2 if the file is not an NDJSON export', async () => {
    await runExport('some.csv', '--format', 'csv')
    writeFileSync(pathTo('empty.json'), '{}')
    for (const name of ['some.csv', 'empty.json', 'key.pem']) {
      expect(await run(['verify', pathTo(name), '--key', pathTo('key.vkey')])).toMatchObject({
        code: 2,
        stdout: '',
        stderr: expect.stringContaining('is not an NDJSON export'),
      })
    }
  })

  it('escapes control and bidirectional characters in its output', async () => {
    const header = readFileSync(pathTo('room-one.ndjson'), 'utf8').split('\n')[0]!
    const rest = readFileSync(pathTo('room-one.ndjson'), 'utf8').slice(header.length)
    const unsafeName = '\u202e\u2066\u200f\u061c\u009b31m\u001b]0;x\u0007\u{e0041}'
    writeFileSync(pathTo('odd.ndjson'), `${header.replace('{"', `{${JSON.stringify(unsafeName)}:1,"`)}${rest}`)
    const { code, stdout, stderr } = await run(['verify', pathTo('odd.ndjson'), '--key', pathTo('key.vkey')])
    expect([code, stdout]).toEqual([1, expect.stringContaining('\\u202e')])
    expect(stdout + stderr).not.toMatch(/[^\P{C}\n]|[\u2028\u2029]/u)
  })

  it('does not write to a partial file that is a symbolic link, a hard link, or a directory', async () => {
    writeFileSync(pathTo('victim'), 'precious')
    symlinkSync(pathTo('victim'), pathTo('linked.ndjson.part'))
    linkSync(pathTo('victim'), pathTo('hard.ndjson.part'))
    mkdirSync(pathTo('folder.ndjson.part'))
    for (const name of ['linked', 'hard', 'folder']) {
      expect((await runExport(`${name}.ndjson`)).code).not.toBe(0)
    }
    symlinkSync(pathTo('nothing-yet'), pathTo('dangling.ndjson.part'))
    expect(await runExport('dangling.ndjson')).toMatchObject({ code: 2, stderr: expect.stringContaining('is a symbolic link') })
    expect(await runExport('linked.csv', '--format', 'csv')).toMatchObject({ code: 0 })
    expect([readFileSync(pathTo('victim'), 'utf8'), existsSync(pathTo('nothing-yet'))]).toEqual(['precious', false])
  })

  it('makes the export readable only by its owner, regardless of the umask or the permissions of a partial download', async () => {
    const originalUmask = process.umask(0)
    const exportInSubprocess = async (outputFile: string) => (await runProgram(buildExportArgs(outputFile), {}, directory).ended).code
    try {
      expect(await exportInSubprocess('private.ndjson')).toBe(0)
      const fullExport = readFileSync(pathTo('private.ndjson'), 'utf8')
      writeFileSync(pathTo('opened.ndjson.part'), fullExport.slice(0, fullExport.length / 2), { mode: 0o666 })
      expect(await exportInSubprocess('opened.ndjson')).toBe(0)
    } finally {
      process.umask(originalUmask)
    }
    for (const name of ['private.ndjson', 'opened.ndjson']) {
      expect(statSync(pathTo(name)).mode & 0o777).toBe(0o600)
    }
  })

  it('stops when the export exceeds --max-size, and completes when rerun with a higher limit', async () => {
    const { code, stderr } = await runExport('bounded.ndjson', '--max-size', '1k')
    expect([code, stderr]).toEqual([1, expect.stringMatching(/larger than --max-size allows \(1000 bytes\)/)])
    expect(existsSync(pathTo('bounded.ndjson'))).toBe(false)
    expect(statSync(pathTo('bounded.ndjson.part'), { throwIfNoEntry: false })?.size ?? 0).toBeLessThanOrEqual(1_000)
    expect(await runExport('bounded.ndjson', '--max-size', '1G')).toMatchObject({ code: 0 })
    expect(await runExport('x.ndjson', '--max-size', 'much')).toMatchObject({ code: 2, stderr: expect.stringContaining('--max-size') })
  })

  it('exports a complete CSV file', async () => {
    expect(await runExport('all.csv', '--format', 'csv', '--bom', '--types', 'OwnerChanged,RoomCreated')).toMatchObject({ code: 0 })
    expect(countLines('all.csv')).toBe(5)
  })

  it('creates no output file if the service is unreachable', async () => {
    const { code, stderr } = await run(['export', '--url', `http://${closedAddress}`, '--key-env', 'KEY', '--out', pathTo('none.ndjson')], {
      KEY: secret,
    })
    expect([code, stderr]).toEqual([1, expect.stringContaining('no response from')])
    expect(existsSync(pathTo('none.ndjson'))).toBe(false)
  })

  it.each([
    ['no key', ['verify', 'all.ndjson']],
    ['no file', ['verify', '--key', 'key.vkey']],
    ['a missing key', ['verify', 'all.ndjson', '--key', 'none']],
    ['an invalid key', ['verify', 'all.ndjson', '--key', 'old.txt']],
    ['a private key', ['verify', 'all.ndjson', '--key', 'audit-key.pem']],
    ['a missing file', ['verify', 'none', '--key', 'key.vkey']],
    ['a directory', ['verify', '.', '--key', 'key.vkey']],
    ['a missing checkpoint', ['verify', 'all.ndjson', '--key', 'key.vkey', '--checkpoint', 'none']],
    ['an unknown option', ['verify', 'all.ndjson', '--key', 'key.vkey', '--fast']],
    ['no --url', ['export', '--out', 'x', '--key-file', 'secret']],
    ['an invalid URL', ['export', '--out', 'x', '--key-file', 'secret', '--url', 'here']],
    ['no API key', ['export', '--out', 'x', '--url', `http://${closedAddress}`]],
    ['an output file that already exists', ['export', '--out', 'all.ndjson', '--url', `http://${closedAddress}`, '--key-file', 'secret']],
    ['an unknown format', ['export', '--out', 'x', '--url', `http://${closedAddress}`, '--key-file', 'secret', '--format', 'pdf']],
  ])('exits with code 2 and a one-line error for %s', async (_, args) => {
    const { code, stdout, stderr } = await run(args)
    expect([code, stdout]).toEqual([2, ''])
    expect(stderr.trim()).toMatch(/^.+$/)
  })

  it('does not create a file when the room is unknown or the API key is wrong', async () => {
    expect(await runExport('x.ndjson', '--room', 'nobody-knows')).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('was not found in the ledger'),
    })
    writeFileSync(pathTo('secret-2'), 'wrong')
    const wrongKeyResult = await run(['export', '--url', url, '--key-file', 'secret-2', '--out', 'x.ndjson'])
    expect(wrongKeyResult).toMatchObject({ code: 2, stderr: expect.stringContaining('rejected the key') })
    expect(existsSync(pathTo('x.ndjson.part'))).toBe(false)
  })
})
