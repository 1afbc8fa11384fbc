import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { chownSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { eventually } from '../runner/eventually.js'
import { findProgramPath } from '../runner/required-programs.js'

/** An empty database on the locally installed PostgreSQL, listening on a Unix socket in a temporary directory. */
export interface Postgres {
  /** The environment variables that clients need to connect. */
  readonly env: Readonly<Record<string, string>>
  /** Runs a query and returns the result rows, without a header. */
  query(sql: string): readonly string[]
  close(): Promise<void>
}

/** @param port Also listens on this loopback port, where it requires a password. */
export const startPostgres = async ({ port }: { readonly port?: number } = {}): Promise<Postgres> => {
  const directory = await mkdtemp(join(tmpdir(), 'room-ledger-postgres-'))
  // PostgreSQL refuses to run as root.
  const user = process.getuid?.() === 0 ? { uid: getPostgresId('-u'), gid: getPostgresId('-g') } : {}
  if (user.uid !== undefined) {
    chownSync(directory, user.uid, user.gid)
  }
  const dataDirectory = join(directory, 'data')
  execFileSync(
    findProgramPath('initdb')!,
    ['-D', dataDirectory, '-U', 'loader', '--auth-local=trust', '--auth-host=scram-sha-256', '-E', 'UTF8', '--no-sync'],
    {
      ...user,
      cwd: directory,
      stdio: 'pipe',
    },
  )
  const server = spawn(
    findProgramPath('postgres')!,
    ['-D', dataDirectory, '-k', directory, ...(port ? ['-h', '127.0.0.1', '-p', `${port}`] : ['-h', ''])],
    {
      ...user,
      cwd: directory,
      stdio: 'ignore',
    },
  )
  const closePromise = once(server, 'close')
  const env = { PGHOST: directory, PGUSER: 'loader', PGDATABASE: 'postgres', ...(port && { PGPORT: `${port}` }) }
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
      await closePromise
      await rm(directory, { recursive: true, force: true })
    },
  }
}

const getPostgresId = (flag: string): number => Number(execFileSync('id', [flag, 'postgres'], { encoding: 'utf8' }))
