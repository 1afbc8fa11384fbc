import type { lookup as dnsLookup, LookupAddress } from 'node:dns'
import { isIP, type BlockList, type LookupFunction } from 'node:net'
import ipaddr from 'ipaddr.js'

/** The private hosts and networks that the operator allows as delivery targets. */
export interface DeliveryAllowlist {
  /** Host names, in lower case. */
  readonly hosts: ReadonlySet<string>
  readonly networks: BlockList
}

/**
 * The range of IPv6 addresses that are used on the public internet. Addresses outside this range can embed an IPv4 address, as
 * `::127.0.0.1` does.
 */
const globalIpv6Range = ipaddr.parseCIDR('2000::/3')
/** This address is in a public range, but Azure uses it to serve credentials to its virtual machines. */
const azurePlatformAddress = '168.63.129.16'

/** Returns false for reserved, private, and local IP addresses, and for IPv6 addresses that embed such an address. */
const isPublic = (ip: string): boolean => {
  const address = ipaddr.process(ip)
  if (address.range() !== 'unicast') {
    return false
  }
  return address.kind() === 'ipv4' ? address.toString() !== azurePlatformAddress : address.match(globalIpv6Range)
}

const isInAllowedNetwork = ({ networks }: DeliveryAllowlist, ip: string): boolean => {
  const address = ipaddr.process(ip)
  return networks.check(address.toString(), address.kind())
}

const isAllowedAddress = (allowlist: DeliveryAllowlist, ip: string): boolean => isPublic(ip) || isInAllowedNetwork(allowlist, ip)

/** Host names that refer to this machine or its local network. Tencent Cloud serves instance credentials under `tencentyun.com`. */
const localNames = /(^|\.)(localhost|localdomain|local|lan|home|corp|intranet|private|internal|home\.arpa|tencentyun\.com)$/

const isLocalName = (host: string): boolean => localNames.test(host) || !host.includes('.')

/** Removes IPv6 brackets and trailing dots, to match the format of the allowlist. */
const normalizeHost = (hostname: string): string => hostname.replace(/^\[|\]$/g, '').replace(/\.+$/, '')

interface TargetUrlProblem {
  readonly code: 'isUrl' | 'noCredentials' | 'isHttps' | 'isPublicHost'
  readonly message: string
}

/**
 * Validates a target URL without a DNS lookup. The URL parser normalizes IPv4 addresses written in octal, in hexadecimal, or as a
 * single number.
 * @returns A validation message, or undefined if the URL is allowed.
 */
export const validateTargetUrl = (targetUrl: string, allowlist: DeliveryAllowlist): TargetUrlProblem | undefined => {
  const url = URL.parse(targetUrl)
  if (!url) {
    return { code: 'isUrl', message: 'must be a URL such as https://example.com/events' }
  }
  if (url.username !== '' || url.password !== '') {
    return { code: 'noCredentials', message: 'must not contain a user name or password; send credentials in headers instead' }
  }
  const host = normalizeHost(url.hostname)
  const isIpAddress = isIP(host) > 0
  const isAllowed = allowlist.hosts.has(host) || (isIpAddress && isInAllowedNetwork(allowlist, host))
  if (url.protocol !== 'https:' && !(url.protocol === 'http:' && isAllowed)) {
    const exception = url.protocol === 'http:' ? ', unless its host is listed in DELIVERY_ALLOW' : ''
    return { code: 'isHttps', message: `must begin with https://${exception}` }
  }
  if (isAllowed) {
    return undefined
  }
  const isLocal = isIpAddress ? !isPublic(host) : isLocalName(host)
  const message = 'must not point to a private, local, or reserved address unless it is listed in DELIVERY_ALLOW'
  return isLocal ? { code: 'isPublicHost', message } : undefined
}

const privateAddressError = new Error('the host resolves to a private address')

/**
 * Checks the host against the allowlist if it is an IP address. An IP address needs no DNS lookup, so `createRestrictedLookup` never gets
 * to check it.
 * @throws Error if the address is private and not in the allowlist.
 */
export const assertHostAllowed = (hostname: string, allowlist: DeliveryAllowlist): void => {
  const host = normalizeHost(hostname)
  if (isIP(host) > 0 && !allowlist.hosts.has(host) && !isAllowedAddress(allowlist, host)) {
    throw privateAddressError
  }
}

/**
 * Checks a host against the allowlist before connecting through a proxy. Every IP address of the host must be allowed, because the proxy
 * does its own DNS lookup and may use any of them. A public host name that cannot be resolved locally is accepted, because networks with a
 * proxy often have no public DNS.
 * @throws Error if the host is private and not in the allowlist.
 */
export const assertProxiedHostAllowed = async (hostname: string, allowlist: DeliveryAllowlist, lookup: typeof dnsLookup): Promise<void> => {
  const host = normalizeHost(hostname)
  if (isIP(host) > 0 || allowlist.hosts.has(host)) {
    assertHostAllowed(host, allowlist)
    return
  }
  const addresses = await new Promise<readonly LookupAddress[]>((resolve) => {
    lookup(hostname, { all: true }, (error, found) => resolve(error ? [] : found))
  })
  const isPrivate = addresses.length === 0 ? isLocalName(host) : addresses.some(({ address }) => !isAllowedAddress(allowlist, address))
  if (isPrivate) {
    throw privateAddressError
  }
}

/**
 * Wraps a DNS lookup so that it omits private addresses that are not in the allowlist. The lookup runs for every connection, because a host
 * name's address may have changed since the URL was validated. The connection uses only the addresses that the lookup returns.
 */
export const createRestrictedLookup =
  (allowlist: DeliveryAllowlist, lookup: typeof dnsLookup): LookupFunction =>
  (hostname, options, done) =>
    lookup(hostname, { ...options, all: true }, (error, addresses) => {
      if (error) {
        return done(error, [])
      }
      const allowedAddresses = allowlist.hosts.has(normalizeHost(hostname))
        ? addresses
        : addresses.filter(({ address }) => isAllowedAddress(allowlist, address))
      const [first] = allowedAddresses
      if (!first) {
        done(privateAddressError, [])
      } else if (options.all) {
        done(null, allowedAddresses)
      } else {
        done(null, first.address, first.family)
      }
    })
