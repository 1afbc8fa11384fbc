import { execFileSync, spawnSync } from 'node:child_process'
import { createPublicKey, hash } from 'node:crypto'
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { createAuditSteps } from '../../support/audit-steps.js'
import { withRequiredPrograms } from '../../support/required-programs.js'
import { createRoomSteps } from '../../support/room-steps.js'
import { createWorld, type World } from '../../support/world.js'

withRequiredPrograms(['python3'], 'the evidence download', () => {
  let world: World
  let earlierNote: string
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
    const args = /node (verify\.mjs.*)/.exec(read('README.txt'))![1]!.split(' ')
    return { cwd, read, verify: () => spawnSync(process.execPath, args, { cwd, encoding: 'utf8' }) }
  }

  beforeAll(async () => {
    world = await createWorld()
    const steps = createRoomSteps(world)
    await steps.prepare('change-owner', 'managed')
    earlierNote = (await createAuditSteps(world).signCheckpoint()).note
    await steps.changeOwner('managed', 'ben').send({ reason: 'T-4711' }).set('On-Behalf-Of', 'staff').set('Prefer', 'wait=10').expect(200)
    await world.callback(transfer('2025-03-01', 'maya', 'noah')).expect(200)
    await world.callback(transfer('2025-03-02', 'noah', 'ida')).expect(200)
    const lines = [JSON.stringify(transfer('2025-03-03', 'lena', 'maya'))]
    await world.api('post', '/v1/callbacks/import').send({ lines }).expect(200)
  })
  afterAll(() => world.close())

  it('verifies against an earlier checkpoint, and shows the owner change and the fingerprint', async () => {
    const { status, stdout } = (await download({ roomId: 'managed', checkpoint: earlierNote.replaceAll('\n', '\r\n').trim() })).verify()
    const [{ pem, fingerprint }] = (await world.api('get', '/v1/audit/public-keys')).body.items
    expect(status).toBe(0)
    expect(stdout).toContain('consistent with the older checkpoint')
    expect(stdout).toContain('room managed passed from anna to ben. Requested by all for staff. Reason: "T-4711".')
    expect(stdout).toContain(`${fingerprint}\nCompare the fingerprint with one that you obtained separately`)
    expect(fingerprint.replaceAll(' ', '')).toBe(hash('sha256', createPublicKey(pem).export({ type: 'spki', format: 'der' })))
  })

  it('lists the reported, unreported, and imported changes of a period', async () => {
    const { stdout } = (await download({ from: '2025-03-02', to: '2025-04-01' })).verify()
    expect(stdout.split('\n').filter((line) => line.includes('passed'))).toEqual([
      '2025-03-02T00:00:00.000Z: room show passed from noah to ida. Changed by moderator.',
      expect.stringMatching(/^Between 2025-03-02\S+ and 2025-03-03\S+: room show passed to lena\. No callback reported/),
      expect.stringMatching(/passed from lena to maya\..*imported from a file/),
    ])
  })

  it('includes the access log only in the whole ledger', async () => {
    expect((await download({ from: '2025-01-01' })).read('export.ndjson')).not.toContain('AuditAccessed')
    expect((await download({ checkpoint: earlierNote })).verify().stdout).toContain('This is the complete ledger')
  })

  it('infers no change from events that a filter has left out', async () => {
    const { stdout } = await createAuditSteps(world).verify('account=maya')
    expect(stdout.match(/passed .*?\./g)).toEqual(['passed from maya to noah.', 'passed from lena to maya.'])
  })

  it('shows no owner change of an altered export', async () => {
    const { cwd, read, verify } = await download({ roomId: 'show' })
    writeFileSync(join(cwd, 'export.ndjson'), read('export.ndjson').replace('"to":"noah"', '"to":"eve"'))
    expect(verify()).toMatchObject({ status: 1, stdout: expect.not.stringContaining('passed') })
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
    await world.restart({}, () => createAuditSteps(world).run(['rotate-key']))
    expect((await world.api('get', '/v1/audit/public-keys')).body.items).toHaveLength(2)
    for (const query of [{ from: '2025-03-01', to: '2025-03-02', checkpoint: earlierNote }, { roomId: 'show' }]) {
      expect((await download(query)).verify()).toMatchObject({ status: 0, stdout: expect.stringContaining('from maya to erased:1') })
    }
  })
})
