import { withEnvFile } from '#platform/settings'
import { run } from './startup/run.js'

// Files are for their owner alone, those that SQLite makes too, whatever the machine's default is.
process.umask(0o077)

/** The service by itself; `room-ledger serve` adds a sandbox where no vendor is set. */
// oxlint-disable-next-line node/no-process-env -- where a program begins
await run(withEnvFile(process.env, '.env'))
