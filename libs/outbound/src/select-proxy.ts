import { isIP } from 'node:net'
import ipaddr from 'ipaddr.js'
import { isLoopbackHost } from './is-loopback-host.js'
import type { ProxySettings } from './settings/index.js'

interface BypassRule {
  /** The entry as it was written. */
  readonly entry: string
  /** `*`, a domain, an IP address, or a CIDR range. */
  readonly host: string
  readonly port: string | undefined
}

const normalizeHost = (host: string): string => host.toLowerCase().replaceAll(/[[\]]|^\*?\.|\.$/g, '')

const parseNoProxy = (noProxy: string): readonly BypassRule[] =>
  Array.from(noProxy.matchAll(/[^\s,;]+/g), ([entry]) => {
    const [, host = entry, port] = /^(\[.*\]|[^:]*):(\d+)$/.exec(entry) ?? []
    return { entry, host: normalizeHost(host), port }
  })

const matchesHost = ({ host }: BypassRule, hostname: string): boolean => {
  if (host === '*' || !ipaddr.isValid(hostname)) {
    return host === '*' || hostname === host || hostname.endsWith(`.${host}`)
  }
  const address = ipaddr.process(hostname)
  if (ipaddr.isValidCIDR(host)) {
    const [network, prefixLength] = ipaddr.parseCIDR(host)
    return network.kind() === address.kind() && address.match(network, prefixLength)
  }
  return ipaddr.isValid(host) && ipaddr.process(host).toString() === address.toString()
}

/**
 * Returns the URL of the proxy for a target, or undefined if the request is sent directly. Host names are not resolved, so a CIDR range
 * applies only to a URL with an IP address.
 */
export const selectProxy = (proxy: ProxySettings | undefined, target: string | URL): string | undefined => {
  const { protocol, hostname, port } = new URL(target)
  if (!proxy || isLoopbackHost(hostname)) {
    return undefined
  }
  const isSecure = protocol === 'https:'
  const targetPort = port || (isSecure ? '443' : '80')
  if (parseNoProxy(proxy.noProxy).some((rule) => (rule.port ?? targetPort) === targetPort && matchesHost(rule, normalizeHost(hostname)))) {
    return undefined
  }
  return (isSecure && proxy.httpsProxy) || proxy.httpProxy || undefined
}

/** Lists the entries of `NO_PROXY` that can match no host, such as `10.*` or a URL. */
export const findInvalidNoProxyEntries = (noProxy: string): readonly string[] =>
  parseNoProxy(noProxy)
    .filter(({ host }) => !(host === '*' || isIP(host) || ipaddr.isValidCIDR(host) || /^(?![\d.-]+$)[\w.-]+$/.test(host)))
    .map(({ entry }) => entry)

/** Translates `NO_PROXY` for the gRPC library, which knows only IPv4 ranges and name suffixes. The empty suffix matches every host. */
export const toGrpcNoProxy = (noProxy: string): string =>
  [...parseNoProxy(noProxy).map(({ host }) => (host === '*' ? '' : host)), 'localhost', '127.0.0.0/8', '::1'].join(',')
