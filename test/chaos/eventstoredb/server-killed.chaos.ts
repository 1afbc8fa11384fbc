import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { createKillableServer } from '../harness/killable-server.js'
import { runServerKillScenario } from '../scenarios/server-killed.js'
import { seed } from '../harness/size.js'

const { TEST_EVENTSTORE_COMMAND: command, TEST_EVENTSTORE_KILL_COMMAND: killCommand, TEST_EVENTSTORE_PORT } = process.env

describe.runIf(command)('with TEST_EVENTSTORE_COMMAND', () => {
  it(`preserves all invariants and recovers within 10 s when the server is killed and restarted five times under load (CHAOS_SEED=${seed})`, async () => {
    const data = await mkdtemp(join(tmpdir(), 'room-ledger-server-'))
    const server = createKillableServer({ command, killCommand, port: Number(TEST_EVENTSTORE_PORT ?? 2133), data })
    try {
      console.log(`the server responded after ${Math.round(await server.start())} ms`)
      const { violations, figures, recoveries } = await runServerKillScenario({ server, seed, times: 5 })
      console.log(`server killed, CHAOS_SEED=${seed}:`, figures)
      expect(violations).toEqual([])
      expect(recoveries).toHaveLength(5)
      expect(Math.max(...recoveries.flatMap(({ readyMs }) => readyMs))).toBeLessThan(10_000)
    } finally {
      await server.kill()
      await rm(data, { recursive: true, force: true })
    }
  }, 1_800_000)
})
