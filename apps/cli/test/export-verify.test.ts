import { existsSync, linkSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs'
import { once } from 'node:events'
import { createServer, request, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { callProgram } from '../../../test/support/call-program.js'
import { runProgram, serve, urlOf, type Program } from '../../../test/support/program.js'
import { adminAccount, sdkAppId, secretKey, settingsFor, token, writeKey } from '../../../test/support/settings-for.js'
import { createSandbox, type Sandbox } from '../../../test/support/sandbox.js'

describe('export and verify', () => {
  let folder: string
  let sandbox: Sandbox
  let service: Program
  let url: string
  let secret: string
  let relay: Server
  /** Bytes after which the relay cuts an answer; each cut uses one up. */
  const cuts: number[] = []
  const at = (name: string): string => join(folder, name)
  const lineCount = (name: string): number => readFileSync(at(name), 'utf8').trimEnd().split('\n').length
  const run = (args: readonly string[], env: Record<string, string> = {}) => callProgram(args, env, folder)
  const api = async (path: string, method = 'GET', body?: object): Promise<string> => {
    const headers = { Authorization: `Bearer ${secret}`, Prefer: 'wait=10', ...(body && { 'Content-Type': 'application/json' }) }
    const answer = await fetch(`${url}${path}`, { method, headers, ...(body && { body: JSON.stringify(body) }) })
    expect(answer.ok).toBe(true)
    return answer.text()
  }
  const exporting = (out: string) => {
    const { port } = relay.address() as AddressInfo
    return ['export', '--url', `http://127.0.0.1:${port}`, '--key-file', 'secret', '--out', at(out)]
  }
  const exported = (out: string, ...more: string[]) => run([...exporting(out), ...more])

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'room-ledger-export-'))
    sandbox = createSandbox({ sdkAppId, secretKey, adminAccounts: [adminAccount], createIntervalMs: 0 })
    await sandbox.listen(0)
    ;({ secret } = await writeKey(folder))
    writeFileSync(at('secret'), `${secret}\n`)
    service = serve(folder, { ...settingsFor(folder, sandbox.url), EVENT_STORE_URL: `sqlite:${at('ledger.db')}` })
    url = await urlOf(service)
    sandbox.setCallback(`${url}/callbacks/live`, token)
    for (const roomId of ['one', 'two', 'three']) {
      await api('/v1/rooms', 'POST', { roomId, seatTemplate: 'Karaoke', owner: 'anna', reason: `for ${roomId}` })
    }
    // As PowerShell saves it.
    writeFileSync(at('old.txt'), Buffer.from(`\uFEFF${(await api('/v1/audit/checkpoints/latest')).replaceAll('\n', '\r\n')}`, 'utf16le'))
    writeFileSync(at('key.vkey'), await api('/v1/audit/public-key?format=vkey'))
    writeFileSync(at('key.pem'), await api('/v1/audit/public-key'))
    await api('/v1/rooms/one/owner', 'PUT', { newOwner: 'ben' })
    relay = createServer((asked, answer) => {
      request(`${url}${asked.url}`, { headers: asked.headers }, (given) => {
        const max = given.statusCode === 200 ? (cuts.shift() ?? Infinity) : Infinity
        answer.writeHead(given.statusCode!, given.headers)
        let sent = 0
        given.on('data', (piece: Buffer) => {
          if (sent + piece.length <= max) {
            answer.write(piece)
          } else {
            answer.write(piece.subarray(0, max - sent), () => answer.destroy())
          }
          sent += piece.length
        })
        given.on('end', () => void (sent <= max && answer.end()))
      }).end()
    }).listen(0, '127.0.0.1')
    await once(relay, 'listening')
  })
  afterAll(async () => {
    relay.close()
    service.kill('SIGTERM')
    await service.ended
    await sandbox.close()
    rmSync(folder, { recursive: true, force: true })
  })

  it('given a whole export, then it is verified by key file, key text or PEM, and against an older checkpoint', async () => {
    expect(await exported('all.ndjson')).toMatchObject({ code: 0, stdout: expect.stringMatching(/all\.ndjson: \d+ events\. Verify it/) })
    expect(existsSync(at('all.ndjson.part'))).toBe(false)
    const vkey = readFileSync(at('key.vkey'), 'utf8').trim()
    const verified = { code: 0, stdout: expect.stringMatching(/^Verified: \d+ events, all of the ledger room-ledger\.local\/tests/) }
    expect(await run(['verify', at('all.ndjson'), '--key', at('key.vkey')])).toMatchObject(verified)
    expect(await run(['verify', at('all.ndjson'), '--key', vkey, '--rotations', at('public-keys.json')])).toMatchObject({ code: 2 })
    writeFileSync(at('public-keys.json'), await api('/v1/audit/public-keys'))
    expect(await run(['verify', at('all.ndjson'), '--key', vkey, '--rotations', at('public-keys.json')])).toMatchObject(verified)
    const continued = await run(['verify', at('all.ndjson'), '--key', at('key.pem'), '--checkpoint', at('old.txt')])
    expect(continued).toMatchObject(verified)
    expect(continued.stdout).toMatch(/continues the older checkpoint of \d+ events/)
    expect(continued.stderr).toMatch(/Verifying: \d+ of \d+ kB/)
    const pem = ['verify', at('all.ndjson'), '--key', at('key.pem'), '--origin']
    expect(await run([...pem, 'other.example'])).toMatchObject({
      code: 1,
      stdout: expect.stringContaining('of the ledger room-ledger.local'),
    })
  })

  it('given a time that is none, then nothing is asked for, and the option is named', async () => {
    expect(await exported('none.ndjson', '--from', 'yesterday')).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('--from must be a time'),
    })
    expect(existsSync(at('none.ndjson.part'))).toBe(false)
  })

  it('given an altered file, then exit code 1 and the line', async () => {
    const lines = readFileSync(at('all.ndjson'), 'utf8').split('\n')
    writeFileSync(at('altered.ndjson'), lines.with(3, lines[3]!.replace('anna', 'mall')).join('\n'))
    const { code, stdout } = await run(['verify', at('altered.ndjson'), '--key', at('key.vkey')])
    expect([code, stdout]).toEqual([
      1,
      expect.stringMatching(/^NOT VERIFIED: 1 thing[^]*\n- Line 4 \(event [\da-f-]{36}\) was altered: its content/),
    ])
    writeFileSync(at('cut.ndjson'), `${lines.slice(0, 4).join('\n')}\n`)
    expect(await run(['verify', at('cut.ndjson'), '--key', at('key.vkey')])).toMatchObject({
      code: 1,
      stdout: expect.stringContaining('cut off'),
    })
  })

  it('given an answer that breaks off, then the rest is fetched and the file is complete', async () => {
    cuts.push(2_000, 5_000)
    expect(await exported('cut-twice.ndjson', '--room', 'one')).toMatchObject({ code: 0 })
    expect(cuts).toEqual([])
    expect(await run(['verify', at('cut-twice.ndjson'), '--key', at('key.vkey')])).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/without a hole[^]*sealed/),
    })
  })

  it('given the part that an earlier run left, then it continues there, without the incomplete line', async () => {
    const whole = readFileSync(at('cut-twice.ndjson'), 'utf8')
    writeFileSync(at('left.ndjson.part'), whole.slice(0, whole.length / 2))
    expect(await exported('left.ndjson', '--room', 'one')).toMatchObject({ code: 0 })
    expect(readFileSync(at('left.ndjson'), 'utf8')).toBe(whole)
    writeFileSync(at('left-2.ndjson.part'), whole)
    expect(await exported('left-2.ndjson', '--room', 'one')).toMatchObject({ code: 0 })
    writeFileSync(at('other.ndjson.part'), whole.slice(0, whole.length / 2))
    expect(await exported('other.ndjson', '--room', 'two')).toMatchObject({ code: 2, stderr: expect.stringContaining('remove it') })
    expect(existsSync(at('other.ndjson'))).toBe(false)
  })

  it('given an export without its seal, then exit code 1, or a warning when that is allowed', async () => {
    const [head, ...rows] = readFileSync(at('cut-twice.ndjson'), 'utf8').trimEnd().split('\n')
    const { checkpoint } = JSON.parse(rows.at(-1)!)
    writeFileSync(at('bare.ndjson'), `${head!.replace(',"sealed":true', '')}\n${JSON.stringify({ checkpoint, events: 0 })}\n`)
    const bare = ['verify', at('bare.ndjson'), '--key', at('key.vkey')]
    expect(await run(bare)).toMatchObject({ code: 1, stdout: expect.stringMatching(/^NOT VERIFIED[^]*no seal/) })
    expect(await run([...bare, '--allow-unsealed'])).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(/^Verified: 0 events[^]*Warning: it is not sealed/),
    })
  })

  it('given a file that is not an NDJSON export, then exit code 2 and a sentence that says so', async () => {
    await exported('some.csv', '--format', 'csv')
    writeFileSync(at('empty.json'), '{}')
    for (const name of ['some.csv', 'empty.json', 'key.pem']) {
      expect(await run(['verify', at(name), '--key', at('key.vkey')])).toMatchObject({
        code: 2,
        stdout: '',
        stderr: expect.stringContaining('is no NDJSON export'),
      })
    }
  })

  it('given names with control characters or that change the direction of text, then they are escaped on the terminal', async () => {
    const head = readFileSync(at('cut-twice.ndjson'), 'utf8').split('\n')[0]!
    const rest = readFileSync(at('cut-twice.ndjson'), 'utf8').slice(head.length)
    const odd = '\u202e\u2066\u200f\u061c\u009b31m\u001b]0;x\u0007\u{e0041}'
    writeFileSync(at('odd.ndjson'), `${head.replace('{"', `{${JSON.stringify(odd)}:1,"`)}${rest}`)
    const { code, stdout, stderr } = await run(['verify', at('odd.ndjson'), '--key', at('key.vkey')])
    expect([code, stdout]).toEqual([1, expect.stringContaining('\\u202e')])
    expect(stdout + stderr).not.toMatch(/[^\P{C}\n]|[\u2028\u2029]/u)
  })

  it('given a link or a file with several names in the place of the part, then it is not written to', async () => {
    writeFileSync(at('victim'), 'precious')
    symlinkSync(at('victim'), at('linked.ndjson.part'))
    linkSync(at('victim'), at('hard.ndjson.part'))
    mkdirSync(at('folder.ndjson.part'))
    for (const name of ['linked', 'hard', 'folder']) {
      expect((await exported(`${name}.ndjson`)).code).not.toBe(0)
    }
    symlinkSync(at('nothing-yet'), at('dangling.ndjson.part'))
    expect(await exported('dangling.ndjson')).toMatchObject({ code: 2, stderr: expect.stringContaining('is a symbolic link') })
    expect(await exported('linked.csv', '--format', 'csv')).toMatchObject({ code: 0 })
    expect([readFileSync(at('victim'), 'utf8'), existsSync(at('nothing-yet'))]).toEqual(['precious', false])
  })

  it('given an open umask, then only the owner can read the export, also when an earlier run left it open', async () => {
    const before = process.umask(0)
    const exportedBy = async (out: string) => (await runProgram(exporting(out), {}, folder).ended).code
    try {
      expect(await exportedBy('private.ndjson')).toBe(0)
      const whole = readFileSync(at('private.ndjson'), 'utf8')
      writeFileSync(at('opened.ndjson.part'), whole.slice(0, whole.length / 2), { mode: 0o666 })
      expect(await exportedBy('opened.ndjson')).toBe(0)
    } finally {
      process.umask(before)
    }
    for (const name of ['private.ndjson', 'opened.ndjson']) {
      expect(statSync(at(name)).mode & 0o777).toBe(0o600)
    }
  })

  it('given a limit on its size, then no more is written, and a higher limit continues', async () => {
    const { code, stderr } = await exported('bounded.ndjson', '--max-size', '1k')
    expect([code, stderr]).toEqual([1, expect.stringMatching(/larger than --max-size allows \(1000 bytes\)/)])
    expect(existsSync(at('bounded.ndjson'))).toBe(false)
    expect(statSync(at('bounded.ndjson.part'), { throwIfNoEntry: false })?.size ?? 0).toBeLessThanOrEqual(1_000)
    expect(await exported('bounded.ndjson', '--max-size', '1G')).toMatchObject({ code: 0 })
    expect(await exported('x.ndjson', '--max-size', 'much')).toMatchObject({ code: 2, stderr: expect.stringContaining('--max-size') })
  })

  it('given csv, then the file is complete too', async () => {
    expect(await exported('all.csv', '--format', 'csv', '--bom', '--types', 'OwnerChanged,RoomCreated')).toMatchObject({ code: 0 })
    expect(lineCount('all.csv')).toBe(5)
  })

  it('given a service that does not answer, then no file is left that looks complete', async () => {
    const { code, stderr } = await run(['export', '--url', 'http://127.0.0.1:9', '--key-env', 'KEY', '--out', at('none.ndjson')], {
      KEY: secret,
    })
    expect([code, stderr]).toEqual([1, expect.stringContaining('does not answer')])
    expect(existsSync(at('none.ndjson'))).toBe(false)
  })

  it.each([
    ['no key', ['verify', 'all.ndjson']],
    ['no file', ['verify', '--key', 'key.vkey']],
    ['a missing key', ['verify', 'all.ndjson', '--key', 'none']],
    ['an invalid key', ['verify', 'all.ndjson', '--key', 'old.txt']],
    ['a private key', ['verify', 'all.ndjson', '--key', 'audit-key.pem']],
    ['a missing file', ['verify', 'none', '--key', 'key.vkey']],
    ['a folder', ['verify', '.', '--key', 'key.vkey']],
    ['a missing checkpoint', ['verify', 'all.ndjson', '--key', 'key.vkey', '--checkpoint', 'none']],
    ['an unknown option', ['verify', 'all.ndjson', '--key', 'key.vkey', '--fast']],
    ['no service', ['export', '--out', 'x', '--key-file', 'secret']],
    ['no address', ['export', '--out', 'x', '--key-file', 'secret', '--url', 'here']],
    ['no API key', ['export', '--out', 'x', '--url', 'http://127.0.0.1:9']],
    ['a file that exists', ['export', '--out', 'all.ndjson', '--url', 'http://127.0.0.1:9', '--key-file', 'secret']],
    ['an unknown format', ['export', '--out', 'x', '--url', 'http://127.0.0.1:9', '--key-file', 'secret', '--format', 'pdf']],
  ])('given %s, then exit code 2 and a line that says so', async (_, args) => {
    const { code, stdout, stderr } = await run(args)
    expect([code, stdout]).toEqual([2, ''])
    expect(stderr.trim()).toMatch(/^.+$/)
  })

  it('given an unknown room or a wrong key, then no file is made', async () => {
    expect(await exported('x.ndjson', '--room', 'nobody-knows')).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('does not know'),
    })
    writeFileSync(at('secret-2'), 'wrong')
    const wrong = await run(['export', '--url', url, '--key-file', 'secret-2', '--out', 'x.ndjson'])
    expect(wrong).toMatchObject({ code: 2, stderr: expect.stringContaining('does not take the key') })
    expect(existsSync(at('x.ndjson.part'))).toBe(false)
  })
})
