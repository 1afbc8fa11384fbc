import { BlockList, isIP } from 'node:net'

/** Parses CIDR ranges and single IP addresses into one list. Returns undefined if any entry is malformed. */
export const parseIpRanges = (ranges: readonly string[]): BlockList | undefined => {
  const list = new BlockList()
  for (const range of ranges) {
    const [address = '', prefix, ...rest] = range.split('/')
    const version = isIP(address)
    const maxPrefixLength = version === 6 ? 128 : 32
    const prefixLength = prefix === undefined ? maxPrefixLength : Number(prefix)
    const isValidPrefix = prefix === undefined || (/^\d{1,3}$/.test(prefix) && prefixLength <= maxPrefixLength)
    if (version === 0 || rest.length > 0 || !isValidPrefix) {
      return undefined
    }
    list.addSubnet(address, prefixLength, version === 6 ? 'ipv6' : 'ipv4')
  }
  return list
}

/** IPv6 maps all IPv4 addresses into `::ffff:0:0/96`. */
const mappedIpv4PrefixLength = 96

/**
 * Checks that an IP range is not too wide. If an IPv6 range contains IPv4-mapped addresses, the IPv4 minimum applies to it.
 * @param range A valid CIDR range or IP address.
 * @param min The minimum prefix length for each IP version, in bits.
 */
export const hasMinPrefixLength = (range: string, min: { readonly ipv4: number; readonly ipv6: number }): boolean => {
  const [address = '', prefix] = range.split('/')
  if (prefix === undefined) {
    return true
  }
  const prefixLength = Number(prefix)
  if (isIP(address) === 4) {
    return prefixLength >= min.ipv4
  }
  const subnet = new BlockList()
  subnet.addSubnet(address, prefixLength, 'ipv6')
  const isMapped = new URL(`http://[${address}]`).hostname.startsWith('[::ffff:')
  const containsIpv4 = isMapped || subnet.check('::ffff:0:0', 'ipv6')
  return prefixLength >= (containsIpv4 ? mappedIpv4PrefixLength + min.ipv4 : min.ipv6)
}

/** Checks whether a URL points to this machine, where nobody on the network can intercept the traffic. */
export const isLoopback = ({ hostname }: URL): boolean => /^(localhost|127\.[\d.]+|\[::1\])$/.test(hostname)

/** Returns the URL at which this machine can reach a service that listens on the given `HOST` and `PORT`. */
export const getLocalUrl = (host: string, port: number): string => {
  const hostname = host === '0.0.0.0' || host === '::' ? '127.0.0.1' : host
  return `http://${hostname.includes(':') ? `[${hostname}]` : hostname}:${port}`
}
