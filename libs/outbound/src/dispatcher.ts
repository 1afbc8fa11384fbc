import { Agent, Pool, ProxyAgent, setGlobalDispatcher, type buildConnector, type Dispatcher } from 'undici'
import { selectProxy } from './select-proxy.js'
import type { ProxySettings } from './settings/index.js'

interface DispatcherOptions {
  /** The options of the connection pool for each origin. */
  readonly pool?: Pick<Pool.Options, 'connections' | 'headersTimeout' | 'bodyTimeout' | 'maxResponseSize'>
  /** The timeout for each step of opening a connection or a tunnel. Defaults to 10 s. */
  readonly connectTimeoutMs?: number
  /** The certificate authorities to trust when connecting to the target server. Defaults to Node's built-in list. */
  readonly ca?: Buffer | undefined
  /** The connector for requests that bypass the proxy. Defaults to undici's connector. */
  readonly connectDirectly?: buildConnector.connector
  /** Called before opening each tunnel through the proxy. If the promise rejects, the connection fails with that error. */
  readonly beforeTunnel?: ((hostname: string) => Promise<void>) | undefined
}

/** Creates an HTTP/1.1 dispatcher that uses the proxy, if there is one. Loopback targets and the hosts in `NO_PROXY` bypass it. */
export const createDispatcher = (proxy: ProxySettings | undefined, options: DispatcherOptions = {}): Dispatcher => {
  const { pool, connectTimeoutMs: timeout = 10_000, ca, connectDirectly, beforeTunnel } = options
  // With HTTP/2, all requests to an origin would share one connection and fail together if it dropped.
  const directOptions = { ...pool, allowH2: false, connect: connectDirectly ?? { timeout, ca } }
  if (!proxy) {
    return new Agent(directOptions)
  }
  const createTunnelClient = (proxyUrl: URL, clientOptions: object): Dispatcher => {
    // Without this timeout, a request would wait for minutes for a proxy that accepts the connection but never responds.
    const client = new Pool(proxyUrl.origin, { ...clientOptions, headersTimeout: timeout })
    const requestTunnel = client.connect.bind(client)
    const connect = async (tunnel: Dispatcher.ConnectOptions): Promise<Dispatcher.ConnectData> => {
      await beforeTunnel?.(new URL(`http://${tunnel.path}`).hostname)
      const response = await requestTunnel(tunnel)
      if (response.statusCode !== 200) {
        // undici would report only that the request was aborted.
        response.socket.on('error', () => undefined).destroy()
        throw Object.assign(new Error(`The proxy responded with ${response.statusCode}`), { code: `PROXY_HTTP_${response.statusCode}` })
      }
      return response
    }
    return Object.assign(client, { connect })
  }
  // Without `proxyTunnel`, a request to an http:// URL would skip `beforeTunnel`, and the proxy's errors would pass for the target's responses.
  const proxyOptions = {
    ...directOptions,
    proxyTunnel: true,
    proxyTls: { timeout, allowH2: false },
    requestTls: { timeout, ca },
    clientFactory: createTunnelClient,
  }
  return new Agent({
    factory: (origin) => {
      const uri = selectProxy(proxy, origin)
      return uri === undefined ? new Pool(origin, directOptions) : new ProxyAgent({ ...proxyOptions, uri })
    },
  })
}

/** Makes this thread's `fetch` use HTTP/1.1 and the proxy, also for the requests that libraries make. */
export const configureGlobalFetch = (proxy: ProxySettings | undefined): void => setGlobalDispatcher(createDispatcher(proxy))
