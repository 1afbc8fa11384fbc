import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { runLeaderKillScenario } from '../scenarios/leader-killed.js'
import { createKillableCluster } from '../harness/killable-cluster.js'
import { numberFromEnv, seed } from '../harness/size.js'

const { TEST_EVENTSTORE_CLUSTER_COMMAND: command, TEST_EVENTSTORE_CLUSTER_KILL_COMMAND: killCommand } = process.env
const port = numberFromEnv('TEST_EVENTSTORE_CLUSTER_PORT', 2143)
const times = numberFromEnv('LEADER_KILLS', 10)

describe.runIf(command)('with TEST_EVENTSTORE_CLUSTER_COMMAND', () => {
  it(`does not lose or duplicate events and recovers within 10 s when the cluster leader is killed ${times} times under load (CHAOS_SEED=${seed})`, async () => {
    const data = await mkdtemp(join(tmpdir(), 'room-ledger-cluster-'))
    const cluster = createKillableCluster({ command, killCommand, port, data })
    try {
      await cluster.start()
      const { violations, figures, failovers } = await runLeaderKillScenario({ cluster, seed, times })
      console.log(`leader killed, CHAOS_SEED=${seed}: lost ${figures['lost']}, duplicated ${figures['duplicated']}`, figures)
      expect(violations).toEqual([])
      expect(failovers).toHaveLength(times)
      expect(Math.max(...failovers.flatMap(({ readyMs }) => readyMs))).toBeLessThan(10_000)
    } finally {
      await cluster.kill()
      await rm(data, { recursive: true, force: true })
    }
  }, 1_800_000)
})
