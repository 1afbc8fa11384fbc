// The import rules. `.ci/run` enforces them, and plants violations to prove that the rules still match.
// The rule that no directories import each other is in test/architecture/directory-cycles.ts.
const lib = (name) => `^libs/${name}/src/`
const entryPoint = '(.+/|)index\\.ts$'

/** A library may import only its own code, `async`, `files`, and the listed libraries' `index.ts`. Inside one, `no-circular` applies. */
const only = (name, allowed, exceptFor = '^$') => ({
  name: `${name}-imports-only-${allowed.join('-') || 'itself'}`,
  severity: 'error',
  from: { path: lib(name), pathNot: exceptFor },
  to: {
    path: '^(libs|apps)/',
    pathNot: [lib(name), lib('store') + 'port/event\\.ts$', ...['async', 'files', ...allowed].map((other) => lib(other) + entryPoint)],
  },
})

// A list of layers exists only where docs/explanation/architecture.md teaches that order.

/** The directories of `libs/ledger`, from the top down. */
const ledgerLayers = [
  ['restore'],
  ['open', 'checklist', 'erasure'],
  ['continuity'],
  ['coverage'],
  ['inbox'],
  ['callbacks'],
  ['on-air', 'operations'],
  ['admission', 'reconciliation', 'auditing'],
  ['rooms', 'retention'],
  ['rewrite'],
  ['legal-holds'],
  ['stored-events'],
  ['common'],
]
/** The same for `libs/room`. */
const roomLayers = [
  ['compaction'],
  ['anomalies'],
  ['validation'],
  ['broadcasts'],
  ['on-air'],
  ['history'],
  ['decisions'],
  ['state'],
  ['attribution'],
  ['time'],
  ['events'],
]
/** The same for `libs/index`. */
const indexLayers = [
  ['indexing'],
  ['schema'],
  ['broadcasts'],
  ['on-air'],
  ['owners'],
  ['anomalies'],
  ['activity'],
  ['common'],
  ['projectors'],
]
/** The same for `libs/store`. The adapters use the lower layers through the library's `index.ts`. */
const storeLayers = [['eventstoredb', 'sqlite'], ['projections', 'sqlite-file'], ['index'], ['aggregates'], ['log'], ['port']]
/** The same for the EventStoreDB adapter. */
const eventStoreDbLayers = [['rewriting'], ['esdb-event-store'], ['projections'], ['appending'], ['reading'], ['client']]
/** The same for `apps/console`. */
const consoleLayers = [
  ['layout', 'overview', 'account'],
  ['privacy'],
  ['audit'],
  ['room', 'room-list', 'feed', 'health', 'keys', 'webhooks'],
  ['operations', 'broadcasts', 'callbacks', 'anomalies'],
  ['commands', 'coverage', 'events', 'verifying'],
  ['components'],
  ['preferences'],
  ['api', 'texts', 'styles', 'icon'],
]

/** Matches the files of these directories. A name can also be that of a single file. */
const inDirectories = (parent, names) => `${parent}(${names.join('|')})(/|\\.(ts|svg)$)`

/** Each directory in `parent` must have a layer, and may import only from lower layers. */
const layered = (title, layers, parent = lib(title)) => [
  ...layers.flatMap((layer, index) =>
    layer.map((name) => ({
      name: `${name}-imports-no-higher-layer`,
      severity: 'error',
      from: { path: inDirectories(parent, [name]) },
      to: { path: parent, pathNot: inDirectories(parent, [name, ...layers.slice(index + 1).flat()]) },
    })),
  ),
  {
    name: `${title}-directories-have-a-layer`,
    comment: 'Add a new directory to the layers at the top of this file.',
    severity: 'error',
    from: { path: `${parent}[^/]+/`, pathNot: inDirectories(parent, layers.flat()) },
    to: {},
  },
]

module.exports = {
  forbidden: [
    { name: 'no-circular', severity: 'error', from: {}, to: { circular: true } },
    {
      name: 'room-is-pure',
      comment: 'The domain imports no npm package, Node module, or framework.',
      severity: 'error',
      from: { path: lib('room') },
      to: { pathNot: lib('room') },
    },
    {
      name: 'async-imports-only-p-timeout',
      comment: 'Every other library, including the SDK, may import it.',
      severity: 'error',
      from: { path: lib('async') },
      to: { pathNot: [lib('async'), 'node_modules/p-timeout/'] },
    },
    {
      name: 'client-imports-only-openapi-fetch',
      comment: 'The client is published for browsers too.',
      severity: 'error',
      from: { path: lib('client') },
      to: { pathNot: [lib('client'), 'node_modules/openapi-fetch/'] },
    },
    only('files', []),
    only('formats', []),
    only('outbound', []),
    only('store', ['formats']),
    only('index', ['room', 'store', 'formats']),
    only('audit', ['room', 'store', 'index', 'formats']),
    only('live-engine', ['room', 'formats', 'outbound']),
    only('ledger', ['room', 'store', 'index', 'audit', 'live-engine', 'formats'], '/(open|checklist)/'),
    ...layered('room', roomLayers),
    ...layered('index', indexLayers),
    ...layered('ledger', ledgerLayers),
    ...layered('store', storeLayers),
    ...layered('eventstoredb', eventStoreDbLayers, `${lib('store')}eventstoredb/`),
    ...layered('console', consoleLayers, '^apps/console/src/'),
    {
      name: 'erasure-imports-no-other-writer',
      severity: 'error',
      from: { path: inDirectories(lib('ledger'), ['erasure']) },
      to: { path: inDirectories(lib('ledger'), ['retention', 'callbacks', 'inbox', 'reconciliation']) },
    },
    only('feed', ['room', 'store', 'formats', 'outbound']),
    only('platform', ['formats', 'outbound']),
    {
      name: 'live-engine-imports-only-types-of-room',
      severity: 'error',
      from: { path: lib('live-engine'), pathNot: '/sdk/' },
      to: { path: lib('room'), dependencyTypesNot: ['type-only'] },
    },
    {
      name: 'ledger-imports-only-types-of-read-models',
      comment: 'The service passes in the room index and the projections.',
      severity: 'error',
      from: { path: lib('ledger'), pathNot: '/(open|checklist)/' },
      to: { path: '^libs/(index|store/src/projections)/', dependencyTypesNot: ['type-only'] },
    },
    {
      name: 'eventstoredb-imports-only-types-of-projections',
      comment: 'See ADR 006. The server runs the projections, so the adapter must not load the embedded engine.',
      severity: 'error',
      from: { path: '^libs/store/src/eventstoredb/' },
      to: { path: '^libs/store/src/projections/', dependencyTypesNot: ['type-only'] },
    },
    { name: 'libs-do-not-import-nest', severity: 'error', from: { path: '^libs/(?!platform/)' }, to: { path: 'node_modules/@nestjs' } },
    {
      name: 'apps-import-libs-through-index',
      severity: 'error',
      from: { path: '^apps/[^/]+/src/' },
      to: { path: '^libs/', pathNot: lib('[^/]+') + entryPoint },
    },
    {
      name: 'wire-format-is-for-the-sandbox',
      severity: 'error',
      from: { path: '^apps/(?!sandbox/)[^/]+/src/' },
      to: { path: '^libs/live-engine/src/wire/' },
    },
    {
      name: 'sandbox-imports-only-the-wire-format',
      severity: 'error',
      from: { path: '^apps/sandbox/src/' },
      to: { path: '^libs/', pathNot: '^libs/(live-engine/src/wire|formats/src|files/src)/index\\.ts$' },
    },
    {
      name: 'console-imports-only-browser-code',
      severity: 'error',
      from: { path: '^apps/console/src/' },
      to: { path: '^libs/', pathNot: '^libs/((room|formats|client)/src/index|audit/src/(crypto|proofs|export/verify)/index)\\.ts$' },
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
    exclude: { path: '^(dist|libs/client/dist|coverage|node_modules)/' },
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.json' },
    enhancedResolveOptions: { exportsFields: ['exports'], conditionNames: ['source', 'import', 'require', 'node', 'default'] },
  },
}
