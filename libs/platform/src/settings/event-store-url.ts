export type EventStoreSettings =
  | { readonly kind: 'sqlite'; readonly path: string }
  /** The connection string holds a password: it goes to the driver and nowhere else. */
  | { readonly kind: 'eventstoredb'; readonly connectionString: string }

/** Completes "EVENT_STORE_URL …". What was given is not repeated: it may hold a password. */
export const invalidEventStoreUrlMessage =
  'must be sqlite:PATH, or an EventStoreDB connection string such as esdb://user:password@host:2113?tls=true'

/** Reads where a store is, as `EVENT_STORE_URL` and the command line name it. @returns undefined when it is neither form */
export const parseEventStoreUrl = (address: string): EventStoreSettings | undefined => {
  const path = /^sqlite:(?!:memory:)(.+)$/.exec(address)?.[1]
  if (path !== undefined) {
    return { kind: 'sqlite', path }
  }
  return /^esdb(\+discover)?:\/\/./.test(address) ? { kind: 'eventstoredb', connectionString: address } : undefined
}

/** The store, as it may be shown to a user. */
export const describeEventStore = (eventStore: EventStoreSettings): string =>
  eventStore.kind === 'sqlite' ? `sqlite:${eventStore.path}` : hostsOf(eventStore.connectionString)

/** A connection string without what may be secret: its options can hold anything. */
const hostsOf = (connectionString: string): string => connectionString.replace(/^([^:]+:\/\/)(?:.*@)?([^/?]*).*$/s, '$1$2')
