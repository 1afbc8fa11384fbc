import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { setTimeout as delay } from 'node:timers/promises'
import { describe, expect, it } from 'vitest'
import { expectNoMissedCallback } from '../scenarios/missed-callbacks.js'
import { sized } from '../harness/size.js'
import { withRequiredPrograms } from '../../support/runner/required-programs.js'

const restarts = sized({ sample: 1, full: 5 })
/** A checkout of the last release in which `npm ci` has run. */
const firstRelease = process.env['TEST_LAST_RELEASE']

withRequiredPrograms(['caddy'], 'missed callbacks on SQLite', () => {
  describe('on SQLite, every callback that is sent is recorded once', () => {
    it.each(['SIGTERM', 'SIGKILL'] as const)('across %s and a restart', async (signal) => {
      await expectNoMissedCallback({}, async (service) => {
        for (let count = 0; count < restarts; count += 1) {
          await service.stop(signal)
          // The service stays down for longer than the vendor waits.
          await delay(3_000)
          await service.start()
          await delay(4_000)
        }
      })
    })

    it('while another process holds the write lock for 5 s', async () => {
      await expectNoMissedCallback({}, async ({ dataDirectory }) => {
        const db = new DatabaseSync(join(dataDirectory, 'room-ledger.db'), { timeout: 30_000 })
        db.exec('BEGIN IMMEDIATE')
        await delay(5_000)
        db.close()
      })
    })

    it.each(['SIGTERM', 'SIGKILL'] as const)('across %s during an erasure', async (signal) => {
      await expectNoMissedCallback({}, async (service) => {
        // An open transaction keeps the erasure from finishing before the restart.
        using db = new DatabaseSync(join(service.dataDirectory, 'room-ledger.db'), { readOnly: true })
        db.exec('BEGIN; SELECT count(*) FROM events')
        const subject = { account: 'host', reason: 'Requested' }
        const { body: erasure } = await service.request('/v1/erasures', 'POST', subject, { Prefer: 'respond-async' })
        expect(erasure).toMatchObject({ status: 'running' })

        await service.stop(signal)
        db.exec('ROLLBACK')
        await service.start()
        const readErasure = async () => (await service.request(`/v1/erasures/${erasure.erasureId}`, 'GET')).body
        await expect.poll(readErasure).toMatchObject({ status: 'done' })
      })
    })

    it('during a backup and its restore', async () => {
      await expectNoMissedCallback({}, async (service) => {
        await service.stop('SIGTERM')
        await service.start('--inbox-only')
        await service.run('backup', 'backup')
        await service.run('restore', 'backup', '--reason', 'Restore drill')
        await service.stop('SIGTERM')
        await service.start()
      })
    })

    it.runIf(firstRelease)('during an upgrade from the release in TEST_LAST_RELEASE', async () => {
      await expectNoMissedCallback({ firstRelease }, async (service) => {
        await service.stop('SIGTERM')
        await service.start()
      })
    })
  })
})
