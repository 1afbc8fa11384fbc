export type EventStoreSettings =
  | { readonly kind: 'sqlite'; readonly path: string }
  /** The connection string contains a password, so pass it only to the driver. */
  | { readonly kind: 'eventstoredb'; readonly connectionString: string; readonly prefix?: string }

/** The error message to print after the name of the variable or flag. It omits the invalid value, which may contain a password. */
export const invalidEventStoreUrlMessage =
  'must be sqlite:PATH, or an EventStoreDB connection string such as esdb://user:password@host:2113?tls=true'

/** Parses the location of a store from `EVENT_STORE_URL` or the command line. Returns undefined if the URL is invalid. */
export const parseEventStoreUrl = (url: string): EventStoreSettings | undefined => {
  const path = /^sqlite:(?!:memory:)(.+)$/.exec(url)?.[1]
  if (path !== undefined) {
    return { kind: 'sqlite', path }
  }
  // KurrentDB's connection strings differ only in their scheme, which the driver does not know.
  const connectionString = url.replace(/^kurrentdb/, 'esdb')
  return /^esdb(\+discover)?:\/\/./.test(connectionString) ? { kind: 'eventstoredb', connectionString } : undefined
}

/** Returns what is wrong with a stream prefix for this store, to print after the name of the variable or flag. */
export const findPrefixProblem = (store: EventStoreSettings, prefix: string): string | undefined => {
  if (!/^[a-z\d]{1,32}$/.test(prefix)) {
    return 'must be 1 to 32 lower-case letters or digits, such as prod'
  }
  return store.kind === 'sqlite' ? 'applies only to EventStoreDB, but the store is a SQLite file' : undefined
}

/** Describes a store in a form that is safe to display. */
export const describeEventStore = (eventStore: EventStoreSettings): string => {
  if (eventStore.kind === 'sqlite') {
    return `sqlite:${eventStore.path}`
  }
  const server = redactConnectionString(eventStore.connectionString)
  return eventStore.prefix === undefined ? server : `${server} with the prefix ${eventStore.prefix}`
}

/** Keeps only the scheme and the hosts. The options are removed as well as the credentials, because they may contain secrets too. */
const redactConnectionString = (connectionString: string): string => connectionString.replace(/^([^:]+:\/\/)(?:.*@)?([^/?]*).*$/s, '$1$2')
