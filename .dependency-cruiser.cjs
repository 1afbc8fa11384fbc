// Who may import whom. `npm test` runs it, and a planted violation proves that it bites.
const lib = (name) => `^libs/${name}/src/`
const door = '(.+/|)index\\.ts$'

/** A lib may import only its own files, `async`, and the `index.ts` of the named libs. Within a lib, folders follow from `no-circular`. */
const only = (name, allowed, exceptFor = '^$') => ({
  name: `${name}-imports-only-${allowed.join('-') || 'itself'}`,
  severity: 'error',
  from: { path: lib(name), pathNot: exceptFor },
  to: {
    path: '^(libs|apps)/',
    pathNot: [lib(name), lib('store') + 'event\\.ts$', ...['async', ...allowed].map((other) => lib(other) + door)],
  },
})

module.exports = {
  forbidden: [
    { name: 'no-circular', severity: 'error', from: {}, to: { circular: true } },
    {
      name: 'room-is-pure',
      comment: 'The domain knows no npm package, no Node module, no framework.',
      severity: 'error',
      from: { path: lib('room') },
      to: { pathNot: lib('room') },
    },
    {
      name: 'async-has-no-dependencies',
      comment: 'Every other lib, including the SDK, may import it.',
      severity: 'error',
      from: { path: lib('async') },
      to: { pathNot: lib('async') },
    },
    only('formats', []),
    only('store', ['formats']),
    only('index', ['room', 'store']),
    only('audit', ['room', 'store', 'index', 'formats']),
    only('live-engine', ['room', 'formats']),
    only('ledger', ['room', 'store', 'index', 'audit', 'live-engine', 'formats'], '/open/'),
    only('feed', ['room', 'store', 'formats']),
    only('platform', ['formats']),
    {
      name: 'live-engine-knows-only-types-of-room',
      severity: 'error',
      from: { path: lib('live-engine'), pathNot: '/sdk/' },
      to: { path: lib('room'), dependencyTypesNot: ['type-only'] },
    },
    {
      name: 'ledger-knows-only-types-of-what-answers',
      comment: 'The composition root hands in the search index and the projections.',
      severity: 'error',
      from: { path: lib('ledger'), pathNot: '/open/' },
      to: { path: '^libs/(index|store/src/projections)/', dependencyTypesNot: ['type-only'] },
    },
    {
      name: 'eventstoredb-knows-only-types-of-projections',
      comment: 'docs/adr/006: the server runs the projections, so their engine and its file have no business there.',
      severity: 'error',
      from: { path: '^libs/store/src/eventstoredb/' },
      to: { path: '^libs/store/src/projections/', dependencyTypesNot: ['type-only'] },
    },
    { name: 'libs-know-no-nest', severity: 'error', from: { path: '^libs/(?!platform/)' }, to: { path: 'node_modules/@nestjs' } },
    {
      name: 'libs-through-their-door',
      severity: 'error',
      from: { path: '^apps/[^/]+/src/' },
      to: { path: '^libs/', pathNot: lib('[^/]+') + door },
    },
    {
      name: 'wire-door-is-for-the-sandbox',
      severity: 'error',
      from: { path: '^apps/(?!sandbox/)[^/]+/src/' },
      to: { path: '^libs/live-engine/src/wire/' },
    },
    {
      name: 'sandbox-knows-only-the-wire',
      severity: 'error',
      from: { path: '^apps/sandbox/src/' },
      to: { path: '^libs/', pathNot: '^libs/live-engine/src/wire/index\\.ts$' },
    },
    {
      name: 'console-knows-only-what-runs-in-a-browser',
      severity: 'error',
      from: { path: '^apps/console/src/' },
      to: { path: '^libs/', pathNot: '^libs/((room|formats)/src/index|audit/src/(crypto|verify|export/verify)/index)\\.ts$' },
    },
    { name: 'apps-import-no-other-app', severity: 'error', from: { path: '^apps/([^/]+)/' }, to: { path: '^apps/', pathNot: '^apps/$1/' } },
    {
      name: 'only-the-ledger-chooses-a-store',
      severity: 'error',
      from: { path: '^apps/service/src/' },
      to: { path: '^libs/store/src/(sqlite|eventstoredb)/' },
    },
    {
      name: 'common-imports-no-other-service-directory',
      severity: 'error',
      from: { path: '^apps/service/src/common/' },
      to: { path: '^apps/service/src/', pathNot: '^apps/service/src/common/' },
    },
    {
      name: 'infrastructure-imports-no-feature',
      severity: 'error',
      from: { path: '^apps/service/src/infrastructure/' },
      to: { path: '^apps/service/src/', pathNot: '^apps/service/src/(common|infrastructure)/' },
    },
    {
      name: 'features-import-no-startup-code',
      severity: 'error',
      from: { path: '^apps/service/src/(?!startup/)[^/]+/' },
      to: { path: '^apps/service/src/(startup/|[^/]+$)' },
    },
    { name: 'nothing-unresolved', severity: 'error', from: {}, to: { couldNotResolve: true } },
  ],
  options: {
    doNotFollow: { path: 'node_modules' },
    exclude: { path: '^(dist|coverage|node_modules)/' },
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.json' },
    enhancedResolveOptions: { exportsFields: ['exports'], conditionNames: ['source', 'import', 'require', 'node', 'default'] },
  },
}
