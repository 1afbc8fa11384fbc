import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import type { ICruiseResult } from 'dependency-cruiser'
import { describe, expect, it } from 'vitest'
import { copyRepositoryWith } from './copy-repository.js'
import { findDirectoryCycles } from './directory-cycles.js'

/** Each entry has a rule, a file that violates it, and the module that the file imports. */
const plantedViolations = [
  ['room-is-pure', 'libs/room/src/planted.ts', 'node:fs'],
  ['async-imports-only-p-timeout', 'libs/async/src/planted.ts', '#store'],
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
  ['components-imports-no-higher-layer', 'apps/console/src/components/planted.ts', '../layout/navigation.js'],
  ['room-imports-no-higher-layer', 'apps/console/src/room/planted.ts', '../room-list/use-rooms.js'],
  ['console-directories-have-a-layer', 'apps/console/src/unlisted/planted.ts', '../api/client.js'],
  ['libs-do-not-import-nest', 'libs/ledger/src/planted.ts', '@nestjs/common'],
  ['sandbox-imports-only-the-wire-format', 'apps/sandbox/src/planted.ts', '#room'],
  ['common-imports-no-other-service-directory', 'apps/service/src/common/planted.ts', '../rooms/tokens.js'],
  ['infrastructure-imports-no-feature', 'apps/service/src/infrastructure/planted.ts', '../rooms/tokens.js'],
  ['features-import-no-startup-code', 'apps/service/src/rooms/planted.ts', '../startup/start.js'],
  ['only-the-ledger-chooses-a-store', 'apps/service/src/planted.ts', '#store/sqlite'],
  ['console-imports-only-browser-code', 'apps/console/src/planted.ts', '#store/sqlite'],
  ['apps-import-no-other-app', 'apps/cli/src/planted.ts', '../../sandbox/src/planted.js'],
] as const

const leaf = 'export const value = 1'

/** Each cycle is planted in a new directory. No file in it imports itself, even indirectly, so `no-circular` would allow it. */
const plantedCycles = [
  {
    title: 'two directories of a new library',
    parent: 'libs/planted-new/src',
    files: { 'a/one.ts': `import '../b/two.js'`, 'a/two.ts': leaf, 'b/one.ts': `import '../a/two.js'`, 'b/two.ts': leaf },
    members: ['a', 'b'],
  },
  {
    title: 'three directories of a new app',
    parent: 'apps/planted-new/src',
    files: {
      'a/one.ts': `import '../b/one.js'`,
      'a/two.ts': leaf,
      'b/one.ts': `import '../c/one.js'`,
      'c/one.ts': `import '../a/two.js'`,
    },
    members: ['a', 'b', 'c'],
  },
  {
    title: 'a directory and a file beside it, deep in an existing app',
    parent: 'apps/service/src/rooms/queries/planted-deep',
    files: { 'a.ts': `import './b/c/two.js'`, 'b/d/one.ts': `import '../../a.js'`, 'b/c/two.ts': leaf },
    members: ['a.ts', 'b'],
  },
  ...[
    ['a type-only import', 'type', `import type { value } from '../a/two.js'`],
    ['an import in a type', 'inline-type', `export type Value = typeof import('../a/two.js')`],
    ['a dynamic import', 'dynamic', `export const load = () => import('../a/two.js')`],
    ['a re-export', 're-export', `export * from '../a/two.js'`],
  ].map(([kind, name, statement]) => ({
    title: `two directories, through ${kind}`,
    parent: `libs/platform/src/planted-${name}`,
    files: { 'a/one.ts': `import '../b/two.js'`, 'a/two.ts': leaf, 'b/one.ts': statement, 'b/two.ts': leaf },
    members: ['a', 'b'],
  })),
  {
    title: 'two directories, through a package import of an index.ts',
    parent: 'libs/planted-package/src',
    files: {
      'index.ts': `export * from './a/index.js'`,
      'a/index.ts': `export * from './two.js'`,
      'a/one.ts': `import '../b/two.js'`,
      'a/two.ts': leaf,
      'b/one.ts': `import '#planted-package'`,
      'b/two.ts': leaf,
    },
    members: ['a', 'b'],
  },
  {
    title: 'a directory and an index.ts that has code of its own',
    parent: 'libs/planted-index/src',
    files: { 'index.ts': `export * from './a/two.js'\nexport const other = 2`, 'a/one.ts': `import '../index.js'`, 'a/two.ts': leaf },
    members: ['a', 'index.ts'],
  },
]

/** The directory `a` uses `b` through the `index.ts`, which also re-exports a part of `a`. That is no cycle. */
const plantedBarrel = {
  parent: 'libs/planted-none/src',
  files: {
    'index.ts': `export * from './a/two.js'\nexport * as b from './b/one.js'`,
    'a/one.ts': `import '#planted-none'`,
    'a/two.ts': leaf,
    'b/one.ts': leaf,
  },
}

const isPlantedViolation = (file: string): boolean => file.endsWith('/planted.ts')
const isPlantedCycle = (path: string): boolean => path.includes('/planted-')

const checkPlantedCopy = async () => {
  const directory = await copyRepositoryWith(
    Object.fromEntries([
      ...plantedViolations.map(([, file, source]) => [file, `import * as other from '${source}'\nexport const a = other\n`]),
      ...[...plantedCycles, plantedBarrel].flatMap(({ parent, files }) =>
        Object.entries(files).map(([name, text]) => [`${parent}/${name}`, text]),
      ),
    ]),
  )
  const args = ['node_modules/.bin/depcruise', '--output-type', 'json', 'apps', 'libs']
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: directory, maxBuffer: Infinity })
  const { modules, summary }: ICruiseResult = JSON.parse(stdout)
  // An import of a higher layer would also close a cycle among the project's own directories.
  const otherModules = modules.filter(({ source }) => !isPlantedViolation(source))
  return {
    violations: summary.violations.map(({ rule, from, to }) => ({ rule: rule.name, from, to })),
    cycles: findDirectoryCycles(directory, otherModules),
  }
}

/** The check takes several seconds, so the tests share one run. */
let sharedCheck: ReturnType<typeof checkPlantedCopy> | undefined
const getFindings = () => (sharedCheck ??= checkPlantedCopy())

describe('the import check', () => {
  it("detects a deliberate violation of each rule, and finds no violations in the project's code", async () => {
    const { violations } = await getFindings()
    for (const [rule, from] of plantedViolations) {
      expect(violations).toContainEqual(expect.objectContaining({ rule, from }))
    }
    expect(violations.filter(({ from }) => !isPlantedViolation(from))).toEqual([])
  })
})

describe('the rule that no directories import each other', () => {
  it("finds no cycle in the project's code", async () => {
    const { cycles } = await getFindings()
    expect(cycles.filter(({ members }) => !members.every(isPlantedCycle))).toEqual([])
  })

  it.each(plantedCycles.map((cycle) => [cycle.title, cycle]))('rejects a cycle between %s', async (_, { parent, members }) => {
    const { cycles } = await getFindings()
    expect(cycles.map((cycle) => cycle.members)).toContainEqual(members.map((member) => `${parent}/${member}`))
  })

  it('does not count an index.ts that only re-exports', async () => {
    const { cycles } = await getFindings()
    expect(cycles.filter(({ members }) => members.some((member) => member.startsWith(plantedBarrel.parent)))).toEqual([])
  })
})
