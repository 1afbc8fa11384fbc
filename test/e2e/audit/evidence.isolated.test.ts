import { execFileSync, spawnSync } from 'node:child_process'
import { createPublicKey, hash } from 'node:crypto'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { createKeyFile } from '#audit'
import { createAuditSteps } from '../../support/steps/audit-steps.js'
import { buildCreateCallback, buildDestroyCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { withRequiredPrograms } from '../../support/runner/required-programs.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

withRequiredPrograms(['python3'], 'the evidence download', () => {
  let world: World
  let earlierNote: string
  /** Rotating the shared key would break the tests that run at the same time. */
  const keyDirectory = mkdtempSync(join(tmpdir(), 'room-ledger-key-'))
  const ownKey = { AUDIT_SIGNING_KEY_FILE: join(keyDirectory, 'audit-key.pem') }
  beforeAll(() => void createKeyFile(ownKey.AUDIT_SIGNING_KEY_FILE))
  afterAll(() => rmSync(keyDirectory, { recursive: true }))
  const transfer = (day: string, from: string, to: string) => ({
    CallbackCommand: 'Live.CallbackAfterChangeOwner',
    RoomId: 'show',
    EventTime: Date.parse(day),
    OriginalOwner_Account: from,
    CurrentOwner_Account: to,
    Operator_Account: 'moderator',
  })
  /** Downloads and extracts the evidence. `verify` runs the command that its README gives. */
  const download = async (query: Record<string, string>) => {
    const response = await fetch(`${world.url}/v1/audit/evidence?${new URLSearchParams(query)}`, {
      headers: { Authorization: `Bearer ${world.secret}` },
    })
    expect(response.headers.get('Content-Type')).toBe('application/zip')
    const cwd = mkdtempSync(join(world.directory, 'evidence-'))
    writeFileSync(join(cwd, 'evidence.zip'), await response.bytes())
    execFileSync('python3', ['-m', 'zipfile', '-e', 'evidence.zip', '.'], { cwd })
    const read = (name: string): string => readFileSync(join(cwd, name), 'utf8')
    const readArgs = () => /node (verify\.mjs.*)/.exec(read('README.txt'))![1]!.split(' ')
    return {
      cwd,
      disposition: response.headers.get('Content-Disposition'),
      read,
      verify: () => spawnSync(process.execPath, readArgs(), { cwd, encoding: 'utf8' }),
      verifyZip: (...args: string[]) => createAuditSteps(world).run(['verify', join(cwd, 'evidence.zip'), ...args]),
    }
  }
  /** Returns the rows of the printed table, with their cells separated by bars. */
  const listRows = (stdout: string) => /Remarks\n([^]*?)\n\n/.exec(stdout)![1]!.replaceAll(/ {2,}/g, '|').split('\n')

  beforeAll(async () => {
    world = await createWorld(ownKey)
    const steps = createRoomSteps(world)
    await steps.prepare('change-owner', 'managed')
    earlierNote = (await createAuditSteps(world).signCheckpoint()).note
    await steps.changeOwner('managed', 'ben').send({ reason: 'T-4711' }).set('On-Behalf-Of', 'staff').set('Prefer', 'wait=10').expect(200)
    await world.callback(transfer('2025-03-01', 'maya', 'noah')).expect(200)
    await world.callback(transfer('2025-03-02', 'noah', 'ida')).expect(200)
    await sendCallbacks(
      world,
      buildCreateCallback('solo/1', 'sam', Date.parse('2025-02-01')),
      buildDestroyCallback('solo/1', Date.parse('2025-02-10')),
    )
    const lines = [JSON.stringify(transfer('2025-03-03', 'lena', 'maya'))]
    await world.api('post', '/v1/callbacks/import').send({ lines }).expect(200)
  })
  afterAll(() => world.close())

  it('verifies against an earlier checkpoint, and shows the owner change and the fingerprint', async () => {
    const { status, stdout } = (await download({ roomId: 'managed', checkpoint: earlierNote.replaceAll('\n', '\r\n').trim() })).verify()
    const [{ pem, fingerprint }] = (await world.api('get', '/v1/audit/public-keys')).body.items
    expect(status).toBe(0)
    expect(stdout).toContain('consistent with the older checkpoint')
    expect(listRows(stdout)).toEqual([expect.stringContaining('|managed|anna|ben|Credential all for staff|Reason: "T-4711"')])
    expect(stdout).toContain(`${fingerprint}\nCompare the fingerprint with one that you obtained separately`)
    expect(fingerprint.replaceAll(' ', '')).toBe(hash('sha256', createPublicKey(pem).export({ type: 'spki', format: 'der' })))
  })

  it('names the requesters of a transfer and a takedown whose callbacks were lost', async () => {
    const steps = createRoomSteps(world)
    await steps.prepare('change-owner', 'silent')
    await steps.setFaults({ drop: 1 })
    await steps.changeOwner('silent', 'ben').send({ reason: 'T-1' }).set('On-Behalf-Of', 'support').expect(202)
    const { body: takedown } = await steps.destroy('silent').query({ reason: 'T-2' }).set('On-Behalf-Of', 'moderator').expect(202)
    await steps.waitForOutcome(takedown.operationId)
    await steps.setFaults()
    await eventually(
      () => steps.getRoom('silent'),
      ({ pendingOperations }) => pendingOperations.length === 0,
    )

    const { stdout } = (await download({ roomId: 'silent' })).verify()
    expect((await steps.getOwners('silent')).items[1]).toMatchObject({ to: 'ben', reason: 'T-1', attribution: 'ambiguous' })
    expect(listRows(stdout)).toEqual([expect.stringMatching(/\|ben\|Probably.* all for support\|.*Reason: "T-1"/)])
    expect(stdout).toMatch(/Takedowns: 1[^]*silent +ben +Probably credential all for moderator .*Reason: "T-2"/)
  })

  it("does not let the enclosed checkpoint pass for the auditor's own", async () => {
    const { cwd, verify, verifyZip } = await download({ roomId: 'managed', checkpoint: earlierNote })
    writeFileSync(join(cwd, 'kept.txt'), earlierNote)
    const reports = [verify(), await verifyZip(), await verifyZip('--checkpoint', join(cwd, 'kept.txt'))]
    expect(reports.map(({ stdout }) => stdout.match(/checkpoint came with this file|You provided/g))).toEqual([
      ['checkpoint came with this file'],
      ['checkpoint came with this file'],
      ['You provided'],
    ])
  })

  it('lists the reported, unreported, and imported changes of a period', async () => {
    const { stdout } = (await download({ from: '2025-03-02', to: '2025-04-01' })).verify()
    expect(listRows(stdout)).toEqual([
      '2025-03-02T00:00:00.000Z|show|noah|ida|moderator|Neither the previous owner nor a command made this change.',
      expect.stringMatching(/^between 2025-03-02\S+ and 2025-03-03\S+\|show\|ida \(last known\)\|lena\|Unknown\|No callback reported/),
      '2025-03-03T00:00:00.000Z|show|lena|maya|moderator|Imported from a file. Neither the previous owner nor a command made this change.',
    ])
  })

  it('lists the same changes from evidence that discloses nothing else, and has no script', async () => {
    const { cwd, read, verifyZip } = await download({ content: 'owner-changes', script: 'false' })
    expect(listRows((await verifyZip('--csv', join(cwd, 'changes.csv'))).stdout)).toEqual(listRows((await download({})).verify().stdout))
    expect(new Set(read('export.ndjson').match(/(?<="type":")\w+/g))).toEqual(new Set(['OwnerChanged', 'OwnerChangeRequested']))
    expect(readdirSync(cwd).join() + read('README.txt')).not.toContain('.mjs')
    expect(read('changes.csv')).toContain(',show,,lena,ida,')
    expect(await verifyZip('--csv', join(cwd, 'changes.csv'))).toMatchObject({ code: 2 })
  })

  it("reports in Chinese, in the period's zone", async () => {
    const { stdout } = await (await download({ roomId: 'show', from: '2025-03-01', zone: 'Asia/Jakarta' })).verifyZip('--language', 'zh')
    expect(stdout).toMatch(/^已验证[^]*自 2025-03-01 00:00:00 \+07:00[^]*第 1 场直播/)
    expect(stdout).not.toContain('unknown')
  })

  it.each([
    [{ roomId: 'solo/1', content: 'owner-changes' }, /^- sam, from 2025-02-01\S+ until 2025-02-10\S+\nThis section/],
    [
      { roomId: 'solo/1', from: '2025-02-03', to: '2025-02-04' },
      /^- sam, from 2025-02-01\S+ This file shows no later change.\nThis section/,
    ],
    [{ roomId: 'solo/1', from: '2025-02-10' }, /^- sam, .*\nThe ledger knows of no owner/],
    [{ roomId: 'solo/1', to: '2025-02-01' }, /^The ledger knows of no owner/],
    [{ roomId: 'show', from: '2025-03-01', to: '2025-03-02' }, /^- noah, .*\nThis section/],
    [{ roomId: 'show', from: '2025-06-01', content: 'owner-changes' }, /^- maya, from 2025-03-03.*\nThis section/],
  ])('names the owner directly under the verdict for %j', async (query, owners) => {
    const { verifyZip, read, disposition } = await download(query)

    expect((await verifyZip()).stdout.replace(/^Verified.*\s+Who owned the room\n/, '')).toMatch(owners)
    expect(read('export.ndjson')).not.toContain('RoomCreated')
    expect(disposition).toContain(`_room-${query.roomId.replace('/', '-')}`)
  })

  it("doubts an owner for a gap since the room's last fact, but not for a gap before or after its broadcast", async () => {
    const declareGap = (day: string) =>
      world
        .api('post', '/v1/coverage')
        .send({ from: `${day}T01:00:00Z`, to: `${day}T02:00:00Z`, reason: 'Outage' })
        .expect(201)
    const readReport = async (query) =>
      (await (await download({ roomId: 'solo/1', ...query })).verifyZip()).stdout.split('Technical details')
    await declareGap('2025-01-20')
    await declareGap('2025-02-20')
    for (const query of [{}, { content: 'owner-changes' }, { from: '2025-01-01', to: '2025-04-01' }]) {
      const [report, details] = await readReport(query)
      expect(report).not.toMatch(/Coverage gap|other owners/)
      expect(details.match(/an administrator reported an outage/g)).toHaveLength(2)
    }
    expect((await readReport({ from: '2025-02-15' }))[0]).toContain('Coverage gap from 2025-02-20')

    await declareGap('2025-02-02')
    for (const query of [{}, { from: '2025-02-03', to: '2025-02-04' }]) {
      expect((await readReport(query))[0]).toMatch(/sam, .*other owners[^]*Coverage gap from 2025-02-02/)
    }
  })

  it('includes the access log only in the whole ledger', async () => {
    expect((await download({ from: '2025-01-01' })).read('export.ndjson')).not.toContain('AuditAccessed')
    expect((await download({ checkpoint: earlierNote })).verify().stdout).toContain('This is the complete ledger')
  })

  it('infers no change from events that a filter has left out', async () => {
    const { stdout } = await createAuditSteps(world).verify('account=maya')
    expect(listRows(stdout)).toEqual([expect.stringContaining('|maya|noah|'), expect.stringContaining('|lena|maya|')])
  })

  it('shows no owner change of an altered export', async () => {
    const { cwd, read, verify } = await download({ roomId: 'show' })
    writeFileSync(join(cwd, 'export.ndjson'), read('export.ndjson').replace('"to":"noah"', '"to":"eve"'))
    expect(verify()).toMatchObject({ status: 1, stdout: expect.not.stringContaining('Owner changes') })
  })

  it('rejects an unusable checkpoint and an unknown room before the download begins', async () => {
    for (const checkpoint of ['12', earlierNote.replace(/\n\d+\n/, '\n1\n')]) {
      const { body } = await world.api('get', '/v1/audit/evidence').query({ checkpoint }).expect(400)
      expect(body.errors).toHaveProperty('checkpoint')
    }
    await world.api('get', '/v1/audit/evidence?roomId=unknown').expect(404)
  })

  it('still verifies after an erasure and a key rotation', async () => {
    await world.api('post', '/v1/erasures').send({ account: 'noah', reason: 'Requested' }).expect(202)
    await world.restart({}, () => createAuditSteps(world).run(['rotate-key'], ownKey))
    expect((await world.api('get', '/v1/audit/public-keys')).body.items).toHaveLength(2)
    for (const query of [{ from: '2025-03-01', to: '2025-03-02', checkpoint: earlierNote }, { roomId: 'show' }]) {
      expect((await download(query)).verify()).toMatchObject({ status: 0, stdout: expect.stringMatching(/maya +erased:1/) })
    }
  })

  it('says that records have expired, if the period reaches back that far', async () => {
    const destroy = { CallbackCommand: 'Live.CallbackAfterDestroyRoom', RoomId: 'show', EventTime: Date.parse('2025-03-04') }
    await world.callback(destroy).expect(200)
    await world.restart({ RETENTION_DAYS: '30' })
    const { body } = await eventually(
      () => world.api('get', '/v1/rooms/show'),
      ({ status }) => status === 404,
    )
    expect((await download({ from: '2025-01-01' })).verify().stdout).toContain(`before ${body.expiredBefore} may have expired`)
    expect((await download({ from: body.expiredBefore })).verify().stdout).toMatch(/^Verified(?![^]*expired)/)
  })
})
