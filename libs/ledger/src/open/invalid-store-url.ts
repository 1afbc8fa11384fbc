import { lookup } from 'node:dns/promises'
import type { EventStoreSettings } from '#platform/settings'

type ResolveHost = (host: string) => Promise<unknown>

/** The lookup errors that mean that a name does not exist or is malformed. After any other error, such as `EAI_AGAIN`, a retry may work. */
const permanentLookupErrors = new Set(['ENOTFOUND', 'EINVAL', 'ERR_INVALID_ARG_VALUE'])
/** RFC 6761 guarantees that no name in the `invalid` domain exists, so such a name is wrong even if no name server responds. */
const reservedInvalidDomain = /\.invalid\.?$/i

/**
 * Returns true if the store could not be opened because its URL is wrong: the driver rejected it, or none of its hosts exist. The service
 * then exits with code 78, after which a supervisor does not restart it. A temporary DNS failure therefore must not count.
 */
export const isInvalidStoreUrl = async (
  eventStore: EventStoreSettings,
  openError: Error,
  resolveHost: ResolveHost = lookup,
): Promise<boolean> => {
  if (eventStore.kind === 'sqlite') {
    return false
  }
  if (openError.name === 'InvalidConnectionStringError') {
    return true
  }
  const endpoints = /^[^:]+:\/\/(?:.*@)?([^/?]*)/s.exec(eventStore.connectionString)?.[1]?.split(',') ?? []
  const hosts = endpoints.map((endpoint) => endpoint.replace(/:\d+$/, '').replace(/^\[|\]$/g, ''))
  const results = await Promise.all(hosts.map((host) => isUnknownHost(host, resolveHost)))
  return results.every(Boolean)
}

const isUnknownHost = async (host: string, resolveHost: ResolveHost): Promise<boolean> => {
  try {
    await resolveHost(host)
    return false
  } catch (error) {
    return permanentLookupErrors.has((error as NodeJS.ErrnoException).code ?? '') || reservedInvalidDomain.test(host)
  }
}
