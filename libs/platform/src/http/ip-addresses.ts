import { BlockList, isIP, isIPv6 } from 'node:net'

/** Checks whether an IP address is in one of the ranges. Returns false for an invalid address, because a proxy may forward any string. */
export const isIpInRanges = (ranges: BlockList, address: string): boolean =>
  isIP(address) !== 0 && ranges.check(address, isIPv6(address) ? 'ipv6' : 'ipv4')

/**
 * Returns the key that identifies a client in rate limits: an IPv4 address, or the /64 network of an IPv6 address, such as
 * `2001:db8:0:1::/64`. An IPv4-mapped address such as `::ffff:192.0.2.1` counts as IPv4. Any other string is returned unchanged.
 */
export const toRateLimitKey = (address: string): string => {
  const mappedIpv4 = /^::ffff:([\d.]+)$/i.exec(address)?.[1]
  if (mappedIpv4 !== undefined) {
    return mappedIpv4
  }
  if (!isIPv6(address)) {
    return address
  }
  const [before = [], after = []] = address.split('::').map((part) => (part === '' ? [] : part.split(':')))
  const zeros = Array.from({ length: Math.max(0, 8 - before.length - after.length) }, () => '0')
  const network = [...before, ...zeros, ...after].slice(0, 4).map((group) => Number.parseInt(group, 16).toString(16))
  return `${network.join(':')}::/64`
}
