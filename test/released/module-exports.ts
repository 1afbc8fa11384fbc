import { readFileSync } from 'node:fs'
import { join } from 'node:path'

/** What a published module offers at run time: the type of each export, and of each member of the client that it creates. */
export type ModuleExports = Readonly<Record<string, string>>

const describeMembers = (prefix: string, value: object): [string, string][] =>
  Object.entries(value).map(([name, member]) => [`${prefix}.${name}`, typeof member])

/** Describes `room-ledger/client` and `room-ledger/live-engine`. Creating the client sends no request. */
export const describeModuleExports = (
  client: { readonly createLedgerClient: (options: { url: string; apiKey: string }) => object },
  liveEngine: object,
): ModuleExports =>
  Object.fromEntries([
    ...describeMembers('client', client),
    ...describeMembers('createLedgerClient()', client.createLedgerClient({ url: 'http://127.0.0.1', apiKey: 'unused' })),
    ...describeMembers('live-engine', liveEngine),
  ])

const entryPoints = { client: 'libs/client/src/index.ts', 'live-engine': 'libs/live-engine/src/sdk/index.ts' }

/** Lists the names in the export lists of a checkout's published modules. Unlike `describeModuleExports`, it includes types. */
export const listExportedNames = (checkout: string): string[] =>
  Object.entries(entryPoints).flatMap(([module, file]) => {
    const exportLists = readFileSync(join(checkout, file), 'utf8').match(/^export (type )?\{[^}]*\}/gm)!
    return exportLists.flatMap((list) => list.match(/\w+(?=\s*[,}])/g)!).map((name) => `${module}.${name}`)
  })
