import { spawn } from 'node:child_process'
import { hash, randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import aws4 from 'aws4'
import request from 'supertest'
import { expect, it, onTestFinished } from 'vitest'
import { forEachConcurrent } from '#async'
import { openCheckpointSink } from '#audit'
import { callProgram } from '../../support/programs/call-program.js'
import { findFreePort } from '../../support/runner/free-port.js'
import { withRequiredPrograms } from '../../support/runner/required-programs.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { buildTestSettings } from '../../support/service/test-settings.js'
import { createWorld } from '../../support/service/world.js'

const retention = `<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled>
<Rule><DefaultRetention><Mode>COMPLIANCE</Mode><Days>1</Days></DefaultRetention></Rule></ObjectLockConfiguration>`

/** Starts MinIO on loopback, with a bucket named `audit` that locks every object. */
const startMinio = async () => {
  const directory = mkdtempSync(join(tmpdir(), 'room-ledger-minio-'))
  const host = `127.0.0.1:${await findFreePort()}`
  const s3 = { endpoint: `http://${host}`, region: 'us-east-1', accessKeyId: 'ledger', secretAccessKey: randomUUID() }
  const env = {
    PATH: process.env['PATH'],
    HOME: directory,
    MINIO_UPDATE: 'off',
    MINIO_BROWSER: 'off',
    MINIO_ROOT_USER: s3.accessKeyId,
    MINIO_ROOT_PASSWORD: s3.secretAccessKey,
  }
  const server = spawn('minio', ['server', '--quiet', '--address', host, join(directory, 'data')], { env, stdio: 'ignore' })
  const exited = once(server, 'exit')
  onTestFinished(async () => {
    server.kill('SIGKILL')
    await exited
    rmSync(directory, { recursive: true })
  })
  const send = (method: string, path: string, body?: string, headers = {}) => {
    const signed = aws4.sign(
      { service: 's3', method, host, path, body, headers: { ...headers, 'Content-MD5': hash('md5', body ?? '', 'base64') } },
      s3,
    )
    return fetch(s3.endpoint + path, { method, body, headers: signed.headers })
  }
  const createBucket = async () => (await send('PUT', '/audit', undefined, { 'x-amz-bucket-object-lock-enabled': 'true' })).status
  await expect.poll(createBucket).toBe(200)
  expect((await send('PUT', '/audit?object-lock', retention)).status).toBe(200)
  return { directory, s3, send }
}

it('does not take an S3 location for a directory', () => {
  expect(() => openCheckpointSink('s3://audit')).toThrow('AUDIT_S3_ENDPOINT')
})

withRequiredPrograms(['minio'], 'a sink with Object Lock', () => {
  it('detects a restore, resumes after the acknowledgment, and keeps recording if the sink fails', async () => {
    const { directory, s3, send } = await startMinio()
    const env = {
      AUDIT_CHECKPOINT_SINK: 's3://audit/rooms',
      AUDIT_S3_ENDPOINT: s3.endpoint,
      AUDIT_S3_ACCESS_KEY_ID: s3.accessKeyId,
      AUDIT_S3_SECRET_ACCESS_KEY: s3.secretAccessKey,
    }
    const world = await createWorld(env, {}, 'sqlite')
    onTestFinished(() => world.close())
    const settings = { ...buildTestSettings(world.directory, world.sandbox.url), ...world.store.env, ...env }
    const run = (...args: readonly string[]) => callProgram(args, settings, directory)
    const createRoom = (roomId: string) => createRoomSteps(world).create(roomId).set('Prefer', 'wait=10').expect(200)
    const signCheckpoint = () => request(world.url).get('/v1/audit/export').auth(world.secret, { type: 'bearer' }).buffer().expect(200)
    await createRoom('before')
    await signCheckpoint()
    const oldNote = await (await send('GET', '/audit/rooms/latest.txt')).text()
    await run('backup', 'backup')
    await createRoom('lost')
    await signCheckpoint()

    await world.restart({}, async () => {
      expect(await run('restore', 'backup', '--move-to', 'old')).toMatchObject({ code: 0 })
      await send('PUT', '/audit/rooms/latest.txt', oldNote)
      const files = (await (await send('GET', '/audit')).text()).match(/rooms\/checkpoint-\d+\.txt/g)!
      await Promise.all(files.map((file) => send('DELETE', `/audit/${file}`)))
      expect((await run('doctor')).stdout).toMatch(/^fix +sink .*restored backup/m)
    })

    await world.api('get', '/v1/audit/checkpoints/latest').expect(409)
    await world.api('post', '/v1/audit/restores').send({ reason: 'Disk failure' }).expect(201)
    await world.restart()
    await signCheckpoint()
    const listing = await (await send('GET', '/audit?versions')).text()
    const versions = listing.replaceAll(/<DeleteMarker>.*?<\/DeleteMarker>/g, '').match(/checkpoint-[\d.]+txt/g)!
    expect(versions).toEqual([...new Set(versions)])
    expect(versions).toContainEqual(expect.stringMatching(/\.1\.txt$/))
    expect(
      (await send('GET', `/audit/rooms/${versions.find((file) => file.endsWith('.1.txt'))}`)).headers.get('x-amz-object-lock-mode'),
    ).toBe('COMPLIANCE')

    await world.restart({ AUDIT_S3_SECRET_ACCESS_KEY: 'wrong' })
    await createRoom('after')
    await expect.poll(async () => (await world.api('get', '/v1/status')).text).toContain('Check AUDIT_S3_SECRET_ACCESS_KEY')
  })

  it('reads the first version of a checkpoint that was overwritten', async () => {
    const { s3, send } = await startMinio()
    const sink = openCheckpointSink('s3://audit', s3)
    await sink.put(6, 'ledger\nold\n')
    await sink.put(27, 'ledger\nnewest\n')

    for (const content of ['', 'ledger\nold\n']) {
      await send('PUT', '/audit/checkpoint-27.txt', content)
      await send('PUT', '/audit/latest.txt', content)
      expect(await openCheckpointSink('s3://audit', s3).latest(true)).toBe('ledger\nnewest\n')
    }
  })

  it('reports a bucket without a lock or a default retention period, and stores nothing to test write access', async () => {
    const { s3, send } = await startMinio()
    await send('PUT', '/unlocked')
    await send('PUT', '/no-default', undefined, { 'x-amz-bucket-object-lock-enabled': 'true' })

    const results = await Promise.all(
      ['audit', 'unlocked', 'no-default'].map((bucket) => openCheckpointSink(`s3://${bucket}`, s3).inspect()),
    )

    const missingLock = [expect.stringContaining('Turn on Object Lock')]
    expect(results).toEqual([[], missingLock, missingLock])
    expect(await (await send('GET', '/audit?versions')).text()).not.toContain('<Key>')
  })

  it('finds the newest checkpoint on a later page of the listing, under a prefix with special characters', async () => {
    const { s3, send } = await startMinio()
    const prefix = 'a b+c&(审计)'
    const open = () => openCheckpointSink(`s3://audit/${prefix}/`, s3)
    await open().put(9000, 'ledger\nnewest\n')
    await open().put(1, 'ledger\noldest\n')
    const sizes = Array.from({ length: 1001 }, (_, index) => 1000 + index)
    await forEachConcurrent(sizes, (size) => send('PUT', `/audit/${encodeURIComponent(prefix)}/checkpoint-${size}.txt`, 'ledger\n'), 8)

    expect(await open().latest(true)).toBe('ledger\nnewest\n')
  })
})
