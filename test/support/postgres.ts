import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { chownSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { eventually } from './eventually.js'
import { pathOf } from './needing.js'

/** An empty database on the locally installed PostgreSQL, listening on a Unix socket in a temporary directory. */
export interface Postgres {
  /** The environment variables that clients need to connect. */
  readonly env: Readonly<Record<string, string>>
  /** Runs a query and returns the result rows, without a header. */
  query(sql: string): readonly string[]
  close(): Promise<void>
}

export const startPostgres = async (): Promise<Postgres> => {
  const folder = await mkdtemp(join(tmpdir(), 'room-ledger-postgres-'))
  // PostgreSQL refuses to run as root.
  const user = process.getuid?.() === 0 ? { uid: idOf('-u'), gid: idOf('-g') } : {}
  if (user.uid !== undefined) {
    chownSync(folder, user.uid, user.gid)
  }
  const data = join(folder, 'data')
  execFileSync(pathOf('initdb')!, ['-D', data, '-U', 'loader', '-A', 'trust', '-E', 'UTF8', '--no-sync'], {
    ...user,
    cwd: folder,
    stdio: 'pipe',
  })
  const server = spawn(pathOf('postgres')!, ['-D', data, '-k', folder, '-h', ''], { ...user, cwd: folder, stdio: 'ignore' })
  const ended = once(server, 'close')
  const env = { PGHOST: folder, PGUSER: 'loader', PGDATABASE: 'postgres' }
  const query = (sql: string): readonly string[] =>
    execFileSync('psql', ['-XqAt', '-c', sql], { env: { ...process.env, ...env }, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] })
      .split('\n')
      .slice(0, -1)
  await eventually(
    async () => {
      try {
        return query('SELECT 1')
      } catch {
        return []
      }
    },
    (lines) => lines.length === 1,
  )
  return {
    env,
    query,
    close: async () => {
      // SIGINT requests a fast shutdown, which does not wait for clients to disconnect.
      server.kill('SIGINT')
      await ended
      await rm(folder, { recursive: true, force: true })
    },
  }
}

const idOf = (which: string): number => Number(execFileSync('id', [which, 'postgres'], { encoding: 'utf8' }))
