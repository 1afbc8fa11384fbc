import { copyFile, rename } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { createAuditSteps } from '../../support/steps/audit-steps.js'
import { createDirectoryTestSink } from '../../support/servers/checkpoint-sinks.js'
import { buildCreateCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { createWorld } from '../../support/service/world.js'

const startWithSink = async () => {
  const sink = await createDirectoryTestSink()
  const world = await createWorld(sink.env, {}, 'sqlite')
  onTestFinished(() => world.close().then(sink.close))
  await sendCallbacks(world, buildCreateCallback('room', 'ann', Date.now() - 60_000))
  const { size } = await createAuditSteps(world).signCheckpoint()
  return { world, size, directory: sink.env['AUDIT_CHECKPOINT_SINK'] }
}

it('serves CSV exports and reports, marked as not covered, if the sink is missing at startup', async () => {
  const { world, directory } = await startWithSink()

  await world.restart({}, () => rename(directory, `${directory}-unmounted`))

  for (const path of ['/v1/audit/export?format=csv', '/v1/audit/report?roomId=room']) {
    expect((await world.api('get', path).expect(200)).text).toContain('not covered by a checkpoint')
  }
  await world.api('get', '/v1/audit/export').expect(503)
})

it('stops signing if the sink has a file from a restore that the log does not record', async () => {
  const { world, size, directory } = await startWithSink()

  await world.restart({}, () => copyFile(join(directory, `checkpoint-${size}.txt`), join(directory, `checkpoint-${size}.1.txt`)))

  await world.api('get', '/v1/audit/checkpoints/latest').expect(409)
  await world.api('post', '/v1/audit/restores').send({ reason: 'Investigated' }).expect(201)
  await world.api('get', '/v1/audit/checkpoints/latest').expect(200)
})
