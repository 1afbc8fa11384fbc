import { EventStoreDBClient } from '@eventstore/db-client'
import { expect, it, onTestFinished } from 'vitest'
import { startDouble } from '../../double/index.js'
import { buildCreateCallback, sendCallbacks } from '../../support/steps/on-air-steps.js'
import { createWorld, type World } from '../../support/service/world.js'

const start = async (fault?: 'deadline') => {
  const double = await startDouble()
  onTestFinished(() => double.close())
  if (fault) {
    double.faults.always({ kind: fault, on: 'projections' })
  }
  const world = await createWorld({ EVENT_STORE_URL: double.url, RECONCILE_RATE: '0' }, {}, 'sqlite')
  onTestFinished(() => world.close())
  return { double, world }
}

const readStates = async (world: World) =>
  (await world.api('get', '/v1/status')).body.projections?.map(({ status, stateReason }) => stateReason ?? status)

it('serves rooms while the deployment times out, reports the projections as missing, and deploys them later', async () => {
  const { double, world } = await start('deadline')

  await sendCallbacks(world, buildCreateCallback('early', 'anna', Date.now()))
  expect((await world.api('get', '/v1/rooms/early/owners').expect(200)).text).toContain('anna')
  await world.api('get', '/health/ready').expect(200)
  expect(await readStates(world)).toEqual(['the projection is not deployed', 'the projection is not deployed'])

  double.faults.clear()
  await expect.poll(() => readStates(world)).toEqual(['Running', 'Running'])
})

it('deploys a deleted projection again without a restart', async () => {
  const { double, world } = await start()
  await expect.poll(() => readStates(world)).toEqual(['Running', 'Running'])
  const client = EventStoreDBClient.connectionString(double.url)
  await client.disableProjection('owner-trail')
  await client.deleteProjection('owner-trail')
  await client.dispose()

  await expect.poll(() => readStates(world)).toEqual(['Running', 'Running'])
})
