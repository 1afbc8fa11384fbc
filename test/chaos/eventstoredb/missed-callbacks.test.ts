import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { describe, it, onTestFinished } from 'vitest'
import { startDouble } from '../../double/index.js'
import { createKillableCluster } from '../harness/killable-cluster.js'
import { createKillableServer } from '../harness/killable-server.js'
import { expectNoMissedCallback } from '../scenarios/missed-callbacks.js'
import { numberFromEnv, sized } from '../harness/size.js'
import { findFreePort } from '../../support/runner/free-port.js'
import { withRequiredPrograms } from '../../support/runner/required-programs.js'

const { outageMs, freezeMs, longOutageMs } = sized({
  sample: { outageMs: 3_000, freezeMs: 3_000, longOutageMs: 6_000 },
  full: { outageMs: 31_000, freezeMs: 13_000, longOutageMs: 600_000 },
})

const createDataDirectory = async (): Promise<string> => {
  const directory = await mkdtemp(join(tmpdir(), 'room-ledger-server-'))
  onTestFinished(() => rm(directory, { recursive: true, force: true }))
  return directory
}

/** Starts a real server if TEST_EVENTSTORE_COMMAND is set, and the double otherwise. */
const startStore = async () => {
  const { TEST_EVENTSTORE_COMMAND: command, TEST_EVENTSTORE_KILL_COMMAND: killCommand } = process.env
  if (command === undefined) {
    const double = await startDouble()
    onTestFinished(() => double.close())
    return { url: double.url, kill: () => double.stop(), start: () => double.start() }
  }
  const server = createKillableServer({ command, killCommand, port: await findFreePort(), data: await createDataDirectory() })
  onTestFinished(() => server.kill())
  await server.start()
  return server
}

/** Starts a real cluster if TEST_EVENTSTORE_CLUSTER_COMMAND runs its nodes as child processes, and the double otherwise. */
const startFreezableStore = async () => {
  const { TEST_EVENTSTORE_CLUSTER_COMMAND: command, TEST_EVENTSTORE_CLUSTER_KILL_COMMAND: killCommand } = process.env
  if (command === undefined || killCommand !== undefined) {
    const double = await startDouble()
    onTestFinished(() => double.close())
    const freezeLeader = async (ms: number): Promise<void> => {
      double.faults.always({ kind: 'late', ms })
      await delay(ms)
      double.faults.clear()
    }
    return { url: double.url, freezeLeader }
  }
  const port = numberFromEnv('TEST_EVENTSTORE_CLUSTER_PORT', 2143)
  const cluster = createKillableCluster({ command, killCommand, port, data: await createDataDirectory() })
  onTestFinished(() => cluster.kill())
  await cluster.start()
  return cluster
}

withRequiredPrograms(['caddy'], 'missed callbacks on EventStoreDB', () => {
  describe('on EventStoreDB, every callback that is sent is recorded once', () => {
    it(`during a store outage of ${outageMs / 1000} s`, async () => {
      const store = await startStore()
      await expectNoMissedCallback({ storeUrl: store.url, instanceCount: 2 }, async () => {
        await store.kill()
        await delay(outageMs)
        await store.start()
      })
    })

    it(`while the leader is frozen for ${freezeMs / 1000} s`, async () => {
      const store = await startFreezableStore()
      await expectNoMissedCallback({ storeUrl: store.url }, () => store.freezeLeader(freezeMs))
    })

    it('during a rolling restart of two instances', async () => {
      const store = await startStore()
      await expectNoMissedCallback({ storeUrl: store.url, instanceCount: 2 }, async (...instances) => {
        for (const instance of instances) {
          await instance.stop('SIGTERM')
          await instance.start()
        }
      })
    })

    it(`when the service is killed during a store outage of ${longOutageMs / 1000} s`, async () => {
      const store = await startStore()
      await expectNoMissedCallback({ storeUrl: store.url }, async (service) => {
        await store.kill()
        await delay(longOutageMs / 2)
        await service.stop('SIGKILL')
        await service.start()
        await delay(longOutageMs / 2)
        await store.start()
      })
    })
  })
})
