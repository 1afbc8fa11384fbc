import type { AgentOptions } from 'node:http'
import type { ProxySettings } from './dispatcher.js'
import { isLoopbackHost } from './is-loopback-host.js'

/** Returns the agent options for a library that sends requests to `url` with `node:http` instead of undici. */
export const createNodeAgentOptions = (proxy: ProxySettings | undefined, url: string): AgentOptions => {
  if (!proxy || isLoopbackHost(new URL(url).hostname)) {
    return { keepAlive: true }
  }
  // In undici, a NO_PROXY entry covers a host and its subdomains. To get the same behavior, Node needs both `host` and `*.host`.
  const bypassedHosts = proxy.noProxy
    .split(/[\s,]+/)
    .filter((host) => host !== '')
    .map((host) => host.replace(/^\*?\./, ''))
  const noProxy = bypassedHosts.flatMap((host) => [host, `*.${host}`]).join(',')
  return { keepAlive: true, proxyEnv: { HTTP_PROXY: proxy.httpProxy, HTTPS_PROXY: proxy.httpsProxy || proxy.httpProxy, NO_PROXY: noProxy } }
}
