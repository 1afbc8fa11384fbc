import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { callProgram } from '../programs/call-program.js'
import { buildTestSettings } from '../service/test-settings.js'
import type { World } from '../service/world.js'

/**
 * Creates the helpers for tests that export and verify the audit log.
 * @param env the settings that the world was created with
 */
export const createAuditSteps = (world: World, env: Readonly<Record<string, string>> = {}) => {
  const download = async (path: string) => {
    const response = await fetch(`${world.url}${path}`, { headers: { Authorization: `Bearer ${world.secret}` } })
    return { status: response.status, text: await response.text() }
  }
  /** Runs a `room-ledger` command with the service's settings. */
  const run = (args: readonly string[], extraEnv: Readonly<Record<string, string>> = {}) =>
    callProgram(
      args,
      { ...buildTestSettings(world.directory, world.sandbox.url), ...world.store.env, ...env, ...extraEnv },
      world.directory,
    )

  return {
    download,
    run,
    /** Makes the service sign a checkpoint of the whole log, and returns it. */
    signCheckpoint: async () => {
      const note: string = JSON.parse((await download('/v1/audit/export')).text.trimEnd().split('\n').at(-1)!).checkpoint
      return { note, size: Number(note.split('\n')[1]) }
    },
    acknowledge: (reason: string) => world.api('post', '/v1/audit/restores').send({ reason }),
    getAuditReadiness: async () => (await world.anonymous.get('/health/ready')).body.info.audit,
    /** Downloads an export and runs `room-ledger verify` on it. */
    verify: async (query = '', olderCheckpoint?: { readonly note: string }) => {
      await writeFile(join(world.directory, 'export.ndjson'), (await download(`/v1/audit/export?${query}`)).text)
      await writeFile(join(world.directory, 'public.pem'), (await download('/v1/audit/public-key')).text)
      await writeFile(join(world.directory, 'older.txt'), olderCheckpoint?.note ?? '')
      return run(['verify', 'export.ndjson', '--key', 'public.pem', ...(olderCheckpoint ? ['--checkpoint', 'older.txt'] : [])])
    },
  }
}
