import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { eventually } from '../runner/eventually.js'
import type { Postgres } from './postgres.js'
import { findProgramPath } from '../runner/required-programs.js'

/** Only names the Unix socket in the server's directory. */
const port = 6432

/** Starts PgBouncer in transaction mode. Its clients share one server connection, so each sees whatever another has left on it. */
export const startPgBouncer = async ({ env: { PGHOST: directory, PGUSER, PGPORT = '5432' } }: Postgres) => {
  writeFileSync(
    join(directory, 'pgbouncer.ini'),
    `[databases]
postgres = host=${directory} port=${PGPORT} user=${PGUSER}
[pgbouncer]
unix_socket_dir = ${directory}
listen_port = ${port}
auth_type = any
pool_mode = transaction
default_pool_size = 1
`,
  )
  const socket = join(directory, `.s.PGSQL.${port}`)
  const { uid, gid } = statSync(directory)
  const pooler = spawn(findProgramPath('pgbouncer')!, ['pgbouncer.ini'], { uid, gid, cwd: directory, stdio: 'ignore' })
  const closePromise = once(pooler, 'close')
  await eventually(() => existsSync(socket))
  return {
    url: `postgres://${PGUSER}@${encodeURIComponent(directory)}:${port}/postgres`,
    [Symbol.asyncDispose]: async () => {
      pooler.kill('SIGKILL')
      await closePromise
      rmSync(socket)
    },
  }
}
