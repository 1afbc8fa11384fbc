import type { ProxySettings } from '#outbound'
import { isVariableSet } from './environment.js'
import type { SettingsReader } from './settings-reader.js'

/** Reads the proxy for outbound HTTP requests. Returns undefined if there is none. */
export const readProxySettings = (reader: SettingsReader): ProxySettings | undefined => {
  const httpProxy = readProxyUrl(reader, 'HTTP_PROXY')
  const httpsProxy = readProxyUrl(reader, 'HTTPS_PROXY')
  const bypassedHosts = reader.list(selectSpelling(reader, 'NO_PROXY'))
  const noProxy = bypassedHosts.includes('*') ? '*' : bypassedHosts.join(',')
  return httpProxy === '' && httpsProxy === '' ? undefined : { httpProxy, httpsProxy, noProxy }
}

export const isProxyVariable = (variable: string): boolean => /^(https?|no)_proxy/i.test(variable)

/** Returns the lowercase name of a proxy variable if it is set, and the uppercase name otherwise. curl and undici use the same order. */
const selectSpelling = ({ env }: SettingsReader, variable: string): string =>
  isVariableSet(env, variable.toLowerCase()) ? variable.toLowerCase() : variable

const readProxyUrl = (reader: SettingsReader, upperCaseVariable: string): string => {
  const variable = selectSpelling(reader, upperCaseVariable)
  const value = reader.secret(variable)
  if (value === undefined) {
    return ''
  }
  // As in curl, `host:port` means an HTTP proxy.
  const url = URL.parse(value.includes('://') ? value : `http://${value}`)
  if (url && /^https?:$/.test(url.protocol) && url.pathname === '/' && !url.search && !url.hash && hasDecodableCredentials(url)) {
    return url.href
  }
  reader.report(
    variable,
    'must be an http:// or https:// URL such as http://proxy.example.org:3128. Percent-encode special characters in a password',
  )
  return ''
}

const hasDecodableCredentials = ({ username, password }: URL): boolean => {
  try {
    decodeURIComponent(`${username}:${password}`)
    return true
  } catch {
    return false
  }
}

/**
 * Makes `fetch` and the EventStoreDB driver use the proxy, if there is one, and keeps `fetch` on HTTP/1.1. HTTP clients with their own
 * connection pools must be configured separately.
 */
export const applyProxySettings = async (proxy: ProxySettings | undefined): Promise<void> => {
  const { configureGlobalFetch, toGrpcNoProxy } = await import('#outbound')
  configureGlobalFetch(proxy)
  if (proxy) {
    // The gRPC library reads `https_proxy` from the environment by itself, and has no exception for loopback.
    // oxlint-disable-next-line node/no-process-env
    process.env['no_grpc_proxy'] ??= toGrpcNoProxy(proxy.noProxy)
  }
}
