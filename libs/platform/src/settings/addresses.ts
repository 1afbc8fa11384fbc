import { BlockList, isIP } from 'node:net'

/** @returns the ranges (CIDR, or single addresses) as one list to check against; undefined when one of them is not well formed. */
export const parseIpRanges = (ranges: readonly string[]): BlockList | undefined => {
  const list = new BlockList()
  for (const range of ranges) {
    const [address = '', bits, ...rest] = range.split('/')
    const version = isIP(address)
    const max = version === 6 ? 128 : 32
    const length = bits === undefined ? max : /^\d{1,3}$/.test(bits) ? Number(bits) : Infinity
    if (version === 0 || rest.length > 0 || length > max) {
      return undefined
    }
    list.addSubnet(address, length, version === 6 ? 'ipv6' : 'ipv4')
  }
  return list
}

/** All IPv4 addresses, as IPv6 has them: `::ffff:0:0/96`. */
const mappedBits = 96

/**
 * True if a range fixes enough bits.
 * @param range well formed
 * @param min bits, for each version; a range of IPv6 that holds IPv4 addresses is measured as one of IPv4
 */
export const hasMinPrefixLength = (range: string, min: { readonly ipv4: number; readonly ipv6: number }): boolean => {
  const [address = '', length] = range.split('/')
  if (length === undefined) {
    return true
  }
  const bits = Number(length)
  if (isIP(address) === 4) {
    return bits >= min.ipv4
  }
  const inRange = new BlockList()
  inRange.addSubnet(address, bits, 'ipv6')
  const isMapped = new URL(`http://[${address}]`).hostname.startsWith('[::ffff:')
  return bits >= (isMapped || inRange.check('::ffff:0:0', 'ipv6') ? mappedBits + min.ipv4 : min.ipv6)
}

/** True if an address is on this machine: no other party can listen or answer. */
export const isLoopback = ({ hostname }: URL): boolean => /^(localhost|127\.[\d.]+|\[::1\])$/.test(hostname)

/** The address at which this machine reaches a service with these settings `HOST` and `PORT`. */
export const getLocalUrl = (host: string, port: number): string => {
  const name = host === '0.0.0.0' || host === '::' ? '127.0.0.1' : host
  return `http://${name.includes(':') ? `[${name}]` : name}:${port}`
}
