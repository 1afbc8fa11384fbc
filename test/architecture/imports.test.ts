import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { describe, expect, it } from 'vitest'
import { copyRepositoryWith } from './copy-repository.js'

/** Runs dependency-cruiser and returns the rule and the file of each violation. */
const findViolations = async (directory: string): Promise<(readonly [rule: string, file: string])[]> => {
  const args = ['node_modules/.bin/depcruise', '--output-type', 'err', 'apps', 'libs']
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: directory }).catch((error: { stdout: string }) => error)
  return [...stdout.matchAll(/^\s+error ([\w-]+): (\S+)/gm)].map(([, rule, file]) => [rule!, file!])
}

/** Each entry has a rule, a file that violates it, and the module that the file imports. */
const plantedViolations = [
  ['room-is-pure', 'libs/room/src/planted.ts', 'node:fs'],
  ['async-has-no-dependencies', 'libs/async/src/planted.ts', '#store'],
  ['store-imports-only-formats', 'libs/store/src/planted.ts', '#room'],
  ['index-imports-only-room-store-formats', 'libs/index/src/planted.ts', '#audit'],
  ['rewrite-imports-no-higher-layer', 'libs/ledger/src/rewrite/planted.ts', '../erasure/eraser.js'],
  ['on-air-imports-no-higher-layer', 'libs/ledger/src/on-air/planted.ts', '../callbacks/append-facts.js'],
  ['ledger-directories-have-a-layer', 'libs/ledger/src/unlisted/planted.ts', '../common/streams.js'],
  ['state-imports-no-higher-layer', 'libs/room/src/state/planted.ts', '../decisions/decide-vendor-event.js'],
  ['room-directories-have-a-layer', 'libs/room/src/unlisted/planted.ts', '../events/events.js'],
  ['owners-imports-no-higher-layer', 'libs/index/src/owners/planted.ts', '../indexing/indexer.js'],
  ['index-directories-have-a-layer', 'libs/index/src/unlisted/planted.ts', '../common/paging.js'],
  ['port-imports-no-higher-layer', 'libs/store/src/port/planted.ts', '../log/bisect.js'],
  ['store-directories-have-a-layer', 'libs/store/src/unlisted/planted.ts', '../port/event.js'],
  ['client-imports-no-higher-layer', 'libs/store/src/eventstoredb/client/planted.ts', '../projections/plan.js'],
  ['eventstoredb-directories-have-a-layer', 'libs/store/src/eventstoredb/unlisted/planted.ts', '../client/retry.js'],
  ['webhooks-imports-no-higher-layer', 'libs/feed/src/deliveries/webhooks/planted.ts', '../forwarding/forward-target.js'],
  ['deliveries-directories-have-a-layer', 'libs/feed/src/deliveries/unlisted/planted.ts', '../engine/lanes.js'],
  ['components-imports-no-higher-layer', 'apps/console/src/components/planted.ts', '../layout/navigation.js'],
  ['room-imports-no-higher-layer', 'apps/console/src/room/planted.ts', '../room-list/use-rooms.js'],
  ['console-directories-have-a-layer', 'apps/console/src/unlisted/planted.ts', '../api/client.js'],
  ['doctor-imports-no-higher-layer', 'apps/cli/src/doctor/planted.ts', '../connect/wait-for-callback.js'],
  ['cli-directories-have-a-layer', 'apps/cli/src/unlisted/planted.ts', '../common/run-command.js'],
  ['libs-do-not-import-nest', 'libs/ledger/src/planted.ts', '@nestjs/common'],
  ['sandbox-imports-only-the-wire-format', 'apps/sandbox/src/planted.ts', '#room'],
  ['common-imports-no-other-service-directory', 'apps/service/src/common/planted.ts', '../rooms/tokens.js'],
  ['infrastructure-imports-no-feature', 'apps/service/src/infrastructure/planted.ts', '../rooms/tokens.js'],
  ['features-import-no-startup-code', 'apps/service/src/rooms/planted.ts', '../startup/start.js'],
  ['only-the-ledger-chooses-a-store', 'apps/service/src/planted.ts', '#store/sqlite'],
  ['console-imports-only-browser-code', 'apps/console/src/planted.ts', '#store/sqlite'],
  ['apps-import-no-other-app', 'apps/cli/src/planted.ts', '../../sandbox/src/planted.js'],
] as const

describe('the import check', () => {
  it("detects a deliberate violation of each rule, and finds no violations in the project's code", async () => {
    const directory = await copyRepositoryWith(
      Object.fromEntries(
        plantedViolations.map(([, file, source]) => [file, `import * as other from '${source}'\nexport const a = other\n`]),
      ),
    )
    const violations = await findViolations(directory)
    for (const [rule, file] of plantedViolations) {
      expect(violations).toContainEqual([rule, file])
    }
    expect(violations.filter(([, file]) => !file.endsWith('/planted.ts'))).toEqual([])
  })
})
