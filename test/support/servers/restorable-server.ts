import { cp, mkdtemp, rename, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { startDouble } from '../../double/index.js'
import { createKillableServer } from '../../chaos/harness/killable-server.js'
import { findFreePort } from '../runner/free-port.js'

/** Starts a real server if `TEST_EVENTSTORE_COMMAND` is set, and the double otherwise. `backUp` returns a function that restores it. */
export const startRestorableServer = async () => {
  const command = process.env['TEST_EVENTSTORE_COMMAND']
  if (command === undefined) {
    const double = await startDouble()
    onTestFinished(() => double.close())
    return { url: double.url, backUp: async () => double.backUp(), scavenge: async () => double.scavenge() }
  }
  const directory = await mkdtemp(join(tmpdir(), 'room-ledger-'))
  const [data, backup] = [join(directory, 'data'), join(directory, 'backup')]
  const server = createKillableServer({
    command,
    killCommand: process.env['TEST_EVENTSTORE_KILL_COMMAND'],
    port: await findFreePort(),
    data,
  })
  onTestFinished(() => server.kill().then(() => rm(directory, { recursive: true })))
  await server.start()
  const backUp = async () => {
    await server.kill()
    await cp(data, backup, { recursive: true })
    await server.start()
    return async () => {
      await server.kill()
      await rm(data, { recursive: true })
      await rename(backup, data)
      await server.start()
    }
  }
  const scavenge = async () => {
    const url = `http://${new URL(server.url).host}/admin/scavenge`
    await fetch(`${url}?threshold=-1`, { method: 'POST' })
    const readLast = async () => (await fetch(`${url}/last`, { headers: { Accept: 'application/json' } })).json()
    await expect.poll(readLast).toMatchObject({ scavengeResult: 'Success' })
  }
  return { url: server.url, backUp, scavenge }
}
