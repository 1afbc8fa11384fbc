import type { AgentOptions } from 'node:http'
import { selectProxy } from './select-proxy.js'
import type { ProxySettings } from './settings/index.js'

/** Returns the agent options for a library that sends requests to `url` with `node:http` instead of undici. */
export const createNodeAgentOptions = (proxy: ProxySettings | undefined, url: string): AgentOptions => {
  const proxyUrl = selectProxy(proxy, url)
  return proxyUrl === undefined ? { keepAlive: true } : { keepAlive: true, proxyEnv: { HTTP_PROXY: proxyUrl, HTTPS_PROXY: proxyUrl } }
}
