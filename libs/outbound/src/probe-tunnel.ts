import { Client, type Dispatcher } from 'undici'

const timeoutMs = 5_000

/**
 * Requests a tunnel from a proxy, and closes it without sending anything to the target.
 * @returns the status of the proxy's response
 * @throws Error if the proxy does not respond
 */
export const probeTunnel = async (proxyUrl: string, target: string): Promise<number> => {
  const { statusCode, socket } = await openTunnel(proxyUrl, target)
  socket.destroy()
  return statusCode
}

/** Requests a tunnel from a proxy. The caller must destroy the socket. */
export const openTunnel = async (proxyUrl: string, target: string): Promise<Dispatcher.ConnectData> => {
  const { origin, username, password } = new URL(proxyUrl)
  const { protocol, hostname, port } = new URL(target)
  const host = `${hostname}:${port || (protocol === 'https:' ? 443 : 80)}`
  const credentials = Buffer.from(decodeURIComponent(`${username}:${password}`)).toString('base64')
  const headers = { host, ...(username && { 'proxy-authorization': `Basic ${credentials}` }) }
  const client = new Client(origin, { allowH2: false, connectTimeout: timeoutMs, headersTimeout: timeoutMs })
  try {
    const tunnel = await client.connect({ path: host, headers })
    tunnel.socket.on('error', () => undefined)
    return tunnel
  } finally {
    await client.destroy()
  }
}
