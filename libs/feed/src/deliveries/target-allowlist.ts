import type { lookup as dnsLookup } from 'node:dns'
import { isIP, type BlockList, type LookupFunction } from 'node:net'
import ipaddr from 'ipaddr.js'

/** Private hosts and networks that an operator allows deliveries to. */
export interface DeliveryAllowlist {
  /** In lower case. */
  readonly hosts: ReadonlySet<string>
  readonly networks: BlockList
}

/** The part of IPv6 that is in use on the internet. Addresses outside it can stand for an IPv4 address (`::127.0.0.1`). */
const internet = ipaddr.parseCIDR('2000::/3')
/** A public address that serves the credentials of a machine in Azure, to that machine. */
const azure = '168.63.129.16'

/** True for addresses on the internet; false for reserved, private and local ones, and for those that stand for one. */
const isPublic = (text: string): boolean => {
  const address = ipaddr.process(text)
  return address.range() === 'unicast' && (address.kind() === 'ipv4' ? address.toString() !== azure : address.match(internet))
}

const isListed = ({ networks }: DeliveryAllowlist, text: string): boolean => {
  const address = ipaddr.process(text)
  return networks.check(address.toString(), address.kind())
}

/** Names of the machine itself or of its local network. The last is where Tencent Cloud serves the credentials of a machine. */
const localNames = /(^|\.)(localhost|localdomain|local|lan|home|corp|intranet|private|internal|home\.arpa|tencentyun\.com)$/

/** As in `Allowed`: IPv6 without brackets, names without a final dot. */
const plain = (hostname: string): string => hostname.replace(/^\[|\]$/g, '').replace(/\.+$/, '')

/**
 * Checks an address without looking its name up. `URL` has already normalised octal, hexadecimal and single-number spellings of
 * IPv4 addresses.
 * @returns what is wrong with it; undefined if nothing is
 */
export const validateTargetUrl = (address: string, allowed: DeliveryAllowlist): string | undefined => {
  const url = URL.parse(address)
  if (!url) {
    return 'must be an address such as https://example.com/events'
  }
  if (url.username !== '' || url.password !== '') {
    return 'must hold no user name and no password: receivers check the signature'
  }
  const host = plain(url.hostname)
  const isAddress = isIP(host) > 0
  const isAllowed = allowed.hosts.has(host) || (isAddress && isListed(allowed, host))
  if (url.protocol !== 'https:' && !(url.protocol === 'http:' && isAllowed)) {
    return 'must begin with https://'
  }
  if (isAllowed) {
    return undefined
  }
  const isLocal = isAddress ? !isPublic(host) : localNames.test(host) || !host.includes('.')
  return isLocal ? 'must not lead to a private, local or reserved address, unless DELIVERY_ALLOW lists it' : undefined
}

const refusal = new Error('the name leads to a private address')

/** Checks an IP address, which needs no lookup. @throws Error if it is private */
export const assertHostAllowed = (hostname: string, allowed: DeliveryAllowlist): void => {
  const host = plain(hostname)
  if (isIP(host) > 0 && !allowed.hosts.has(host) && !isPublic(host) && !isListed(allowed, host)) {
    throw refusal
  }
}

/**
 * Looks a name up for each connection, since it may resolve to another address than when it was checked. Private addresses are left
 * out of the result, and the connection uses the result.
 */
export const createRestrictedLookup =
  (allowed: DeliveryAllowlist, lookup: typeof dnsLookup): LookupFunction =>
  (hostname, options, done) =>
    lookup(hostname, { ...options, all: true }, (error, found) => {
      if (error) {
        return done(error, [])
      }
      const open = allowed.hosts.has(plain(hostname))
        ? found
        : found.filter(({ address }) => isPublic(address) || isListed(allowed, address))
      const [first] = open
      if (!first) {
        done(refusal, [])
      } else if (options.all) {
        done(null, open)
      } else {
        done(null, first.address, first.family)
      }
    })
