import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { expect, it } from 'vitest'
import { openSqliteEventStore } from '../../src/sqlite/index.js'
import { createDirectoryForTest } from './temporary-directory.js'

const resolvePath = (name: string) => fileURLToPath(new URL(name, import.meta.url))

/** Starts a process that appends to the file until it is killed. Resolves once its first appends have been acknowledged. */
const startAppending = async (path: string) => {
  const child = spawn(process.execPath, [
    '--conditions=source',
    '--import',
    resolvePath('../../../../test/support/programs/run-typescript.mjs'),
    resolvePath('appending-child.ts'),
    path,
  ])
  let stdout = ''
  let stderr = ''
  child.stdout.setEncoding('utf8').on('data', (text: string) => (stdout += text))
  child.stderr.setEncoding('utf8').on('data', (text: string) => (stderr += text))
  const ended = once(child, 'close')
  await Promise.race([once(child.stdout, 'data'), ended])
  return async (): Promise<readonly string[]> => {
    child.kill('SIGKILL')
    const [, signal] = await ended
    if (signal !== 'SIGKILL') {
      throw new Error(`The child process exited before it was killed: ${stderr}`)
    }
    // The last line may be cut off.
    return stdout.split('\n').slice(0, -1)
  }
}

it('keeps every acknowledged event exactly once when the process is killed', async () => {
  const path = join(createDirectoryForTest(), 'store.db')
  const acknowledgedIds: string[] = []
  for (let round = 0; round < 5; round += 1) {
    const kill = await startAppending(path)
    await pause(Math.random() * 150)
    const ids = await kill()
    expect(ids.length).toBeGreaterThan(0)
    acknowledgedIds.push(...ids)

    const store = await openSqliteEventStore(path)
    const storedIds: string[] = []
    const revisions = new Map<string, number>()
    for await (const { id, stream, revision, position } of store.readAll()) {
      storedIds.push(id)
      expect(position).toBe(BigInt(storedIds.length))
      expect(revision).toBe((revisions.get(stream) ?? -1) + 1)
      revisions.set(stream, revision)
    }
    await store.close()
    const uniqueIds = new Set(storedIds)
    expect(uniqueIds.size).toBe(storedIds.length)
    expect(acknowledgedIds.filter((id) => !uniqueIds.has(id))).toEqual([])
  }
})

it('reopens the store immediately after the process that was using it is killed', async () => {
  const path = join(createDirectoryForTest(), 'store.db')
  const kill = await startAppending(path)
  await expect(openSqliteEventStore(path)).rejects.toMatchObject({ name: 'UnusableStoreFileError', reason: 'inUse' })
  await kill()
  const store = await openSqliteEventStore(path)
  expect(await store.head()).toBeGreaterThan(0n)
  await store.close()
})
