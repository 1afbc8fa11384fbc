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
