import { realpathSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/** Returns a temporary path that later test runs use again. It contains the user's ID, because users cannot read each other's files. */
export const getReusedPath = (name: string): string =>
  join(realpathSync(tmpdir()), `room-ledger-tests-${process.getuid?.() ?? 'user'}-${name}`)
