import { createHash } from 'node:crypto'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { verifyCheckpoint, parseCheckpoint, parseNoteVerifier, type NoteVerifier } from '#audit'
import { verifyConsistencyProof } from '#audit/proofs'
import { verifyInclusion } from '../../../libs/audit/test/support/verify-proofs.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

const decodeBase64 = (text: string): Buffer => Buffer.from(text, 'base64')
const parseTreeSize = (note: string): number => parseCheckpoint(note.slice(0, note.indexOf('\n\n') + 1))!.size

describe('the audit API for checkpoints and proofs', () => {
  let world: World
  let verifier: NoteVerifier
  beforeAll(async () => {
    world = await createWorld({ AUDIT_CHECKPOINT_INTERVAL_MS: '3600000' })
    const { text } = await world
      .api('get', '/v1/audit/public-key?format=vkey')
      .expect(200)
      .expect('Content-Type', /text\/plain/)
    const parsed = parseNoteVerifier(text)
    if (!parsed.ok) {
      throw new Error(parsed.why)
    }
    verifier = parsed.verifier
  })
  afterAll(() => world.close())

  const create = async (roomId: string): Promise<string> => {
    const RoomInfo = { RoomId: roomId, RoomName: 'x', RoomType: 'Live', Owner_Account: 'anna' }
    await world
      .callback({ CallbackCommand: 'Live.CallbackAfterCreateRoom', Operator_Account: 'anna', EventTime: Date.now(), RoomInfo })
      .expect(200)
    return (await world.store.events(`room-${roomId}`))[0]!.id
  }
  const getInclusionProof = async (query: string) => (await world.api('get', `/v1/audit/proofs/inclusion?${query}`).expect(200)).body
  const isValidProof = (inclusion: { index: number; size: number; leafHash: string; root: string; proof: string[] }): boolean =>
    verifyInclusion({
      ...inclusion,
      leafHash: decodeBase64(inclusion.leafHash),
      root: decodeBase64(inclusion.root),
      proof: inclusion.proof.map(decodeBase64),
    })

  it('returns an inclusion proof that verifies against a signed checkpoint', async () => {
    const eventId = await create('audit-proof-1')
    const inclusion = await getInclusionProof(`eventId=${eventId}`)
    expect(inclusion.eventId).toBe(eventId)
    expect(isValidProof(inclusion)).toBe(true)
    const verification = verifyCheckpoint(inclusion.checkpoint, [verifier])
    expect(verification).toMatchObject({ ok: true, checkpoint: { size: inclusion.size, root: decodeBase64(inclusion.root) } })
    const older = await getInclusionProof(`eventId=${eventId}&size=${inclusion.index + 1}`)
    expect([isValidProof(older), older.size]).toEqual([true, inclusion.index + 1])
  })

  it('proves that the log has only grown since an earlier checkpoint', async () => {
    const { text: earlierCheckpoint } = await world
      .api('get', '/v1/audit/checkpoints/latest')
      .expect(200)
      .expect('Content-Type', /text\/plain/)
    const { size: laterSize } = await getInclusionProof(`eventId=${await create('audit-proof-2')}`)
    const from = parseTreeSize(earlierCheckpoint)
    const { body } = await world.api('get', `/v1/audit/proofs/consistency?from=${from}&to=${laterSize}`).expect(200)
    const verification = verifyCheckpoint(earlierCheckpoint, [verifier])
    expect(verification.ok && verification.checkpoint.root.toString('base64')).toBe(body.fromRoot)
    expect(
      verifyConsistencyProof({
        from,
        to: laterSize,
        fromRoot: decodeBase64(body.fromRoot),
        toRoot: decodeBase64(body.toRoot),
        proof: body.proof.map(decodeBase64),
      }),
    ).toBe(true)
    expect((await world.api('get', `/v1/audit/proofs/consistency?from=${from}`).expect(200)).body.to).toBeGreaterThanOrEqual(laterSize)
  })

  it('lists checkpoints newest first across pages', async () => {
    for (let n = 0; n < 3; n += 1) {
      await getInclusionProof(`eventId=${await create(`audit-list-${n}`)}`)
    }
    const checkpoints: { size: number; root: string; createdAt: string; note: string }[] = []
    for (let cursor = ''; ;) {
      const { body } = await world.api('get', `/v1/audit/checkpoints?limit=2${cursor && `&cursor=${cursor}`}`).expect(200)
      checkpoints.push(...body.items)
      if (!body.nextCursor) {
        break
      }
      cursor = body.nextCursor
    }
    expect(checkpoints.length).toBeGreaterThanOrEqual(4)
    expect(checkpoints.map(({ size }) => size)).toEqual([...new Set(checkpoints.map(({ size }) => size))].toSorted((a, b) => b - a))
    for (const { note, size, root } of checkpoints) {
      const verification = verifyCheckpoint(note, [verifier])
      expect(verification).toMatchObject({ ok: true, checkpoint: { size, root: decodeBase64(root) } })
    }
    expect((await world.api('get', '/v1/audit/checkpoints/latest')).text).toBe(checkpoints[0]!.note)
  })

  it('explains why a proof cannot be provided', async () => {
    const eventId = await create('audit-proof-3')
    const { index } = await getInclusionProof(`eventId=${eventId}`)
    const getProblem = async (path: string, status: number) => (await world.api('get', `/v1/audit/${path}`).expect(status)).body
    expect(await getProblem('proofs/inclusion?eventId=nobody', 404)).toMatchObject({
      type: '/problems/not-found',
      detail: expect.stringContaining('"nobody"'),
    })
    expect((await getProblem('proofs/inclusion', 400)).errors).toHaveProperty('eventId')
    expect((await getProblem(`proofs/inclusion?eventId=${eventId}&size=${index}`, 400)).errors.size.join()).toMatch(
      new RegExp(`from ${index + 1} to .*smaller trees do not include the event`),
    )
    expect((await getProblem(`proofs/inclusion?eventId=${eventId}&size=999999999`, 400)).errors.size.join()).toMatch(
      /must be from \d+ to \d+/,
    )
    for (const size of ['0', '-1', '1.5', 'all', '1e3', '99999999999999999999']) {
      expect((await getProblem(`proofs/inclusion?eventId=${eventId}&size=${size}`, 400)).errors).toHaveProperty('size')
    }
    expect((await getProblem('proofs/consistency', 400)).errors).toHaveProperty('from')
    expect((await getProblem('proofs/consistency?from=0', 400)).errors).toHaveProperty('from')
    expect((await getProblem('proofs/consistency?from=3&to=2', 400)).errors.from.join()).toMatch(/from 1 to 2/)
    expect((await getProblem('proofs/consistency?from=1&to=999999999', 400)).errors).toHaveProperty('to')
    expect((await getProblem('checkpoints?cursor=bm9uZQ', 400)).errors).toHaveProperty('cursor')
    expect((await getProblem('checkpoints?limit=0', 400)).errors).toHaveProperty('limit')
    expect((await getProblem('public-key?format=der', 400)).errors).toHaveProperty('format')
  })

  it('serves the same public key in PEM and verifier key formats, and lists it as the current signing key', async () => {
    const { text: pem } = await world.api('get', '/v1/audit/public-key').buffer(true).expect(200)
    const parsed = parseNoteVerifier(pem, verifier.name)
    expect(parsed.ok && parsed.verifier.vkey).toBe(verifier.vkey)
    const { body } = await world.api('get', '/v1/audit/public-keys').expect(200)
    expect(body.items.at(-1)).toMatchObject({ vkey: verifier.vkey, keyId: verifier.keyId, pem, current: true })
    expect(body.items[0].statement).toBeNull()
  })

  it('reports healthy signing in readiness and metrics', async () => {
    const { size } = await getInclusionProof(`eventId=${await create('audit-metrics')}`)
    const { body } = await world.anonymous.get('/health/ready').expect(200)
    expect(body.info.audit).toMatchObject({ status: 'up', signing: 'ok', sink: 'ok', checkpoint: { size } })
    const readMetric = async (name: string): Promise<number> =>
      Number(new RegExp(`^room_ledger_audit_${name} (\\S+)$`, 'm').exec((await world.anonymous.get('/metrics')).text)?.[1])
    expect(await readMetric('size')).toBeGreaterThanOrEqual(size)
    expect([await readMetric('refused'), await readMetric('sink_failing')]).toEqual([0, 0])
    expect(await readMetric('checkpoint_age_seconds')).toBeLessThan(60)
    await eventually(
      () => readMetric('lag'),
      (lag) => lag === 0,
    )
  })

  it('serves the verifier without authentication and publishes its hash with the checkpoints', async () => {
    const { body } = await world.api('get', '/v1/audit/checkpoints').expect(200)
    const { text, type } = await world.anonymous.get(body.verifier.path).buffer(true).expect(200)
    expect([type, createHash('sha256').update(text).digest('hex')]).toEqual(['text/javascript', body.verifier.sha256])
  })

  it('signs a final checkpoint for the remaining events at shutdown', async () => {
    const eventId = await create('audit-last')
    await world.restart()
    const { body } = await world.api('get', '/v1/audit/checkpoints?limit=1').expect(200)
    const { index } = await getInclusionProof(`eventId=${eventId}`)
    expect(body.items[0].size).toBeGreaterThan(index)
  })
})
