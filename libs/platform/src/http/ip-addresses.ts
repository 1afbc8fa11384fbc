import { BlockList, isIP, isIPv6 } from 'node:net'
import ipaddr from 'ipaddr.js'

/** Checks whether an IP address is in one of the ranges. Returns false for an invalid address, because a proxy may forward any string. */
export const isIpInRanges = (ranges: BlockList, address: string): boolean =>
  isIP(address) !== 0 && ranges.check(address, isIPv6(address) ? 'ipv6' : 'ipv4')

/**
 * Returns the key that identifies a client in rate limits: an IPv4 address, or the /64 network of an IPv6 address, such as
 * `2001:db8:0:1::/64`. An IPv4-mapped address such as `::ffff:192.0.2.1` counts as IPv4. Any other string is returned unchanged.
 */
export const toRateLimitKey = (address: string): string => {
  if (!isIPv6(address) || !ipaddr.isValid(address)) {
    return address
  }
  const ip = ipaddr.process(address)
  return ip instanceof ipaddr.IPv4 ? ip.toString() : `${ipaddr.IPv6.networkAddressFromCIDR(`${ip.toString()}/64`).toString()}/64`
}
