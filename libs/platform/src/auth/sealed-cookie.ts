import { createCipheriv, createDecipheriv, hkdfSync, randomBytes } from 'node:crypto'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { getBasePath } from '../http/paths.js'

const algorithm = 'aes-256-gcm'
const bytes = { key: 32, nonce: 12, tag: 16 }

interface SealedCookieOptions {
  readonly name: string
  /** `Lax`: it is also sent when a page at another site leads here. */
  readonly sameSite: 'Strict' | 'Lax'
  /** The same on all instances of the service, so that each opens what another has sealed. */
  readonly secret: Uint8Array
  readonly publicUrl: string | undefined
}

/**
 * A cookie that no script can read, with a value that only the service can read or make. Over TLS its name has the prefix `__Host-`:
 * then neither another host of the domain nor plain HTTP can set it. Where the service is below a path, other services of that host do not
 * get the cookie; browsers do not allow that prefix there, but `__Secure-` (RFC 6265bis, section 4.1.3).
 */
export const createSealedCookie = <Value>({ name, sameSite, secret, publicUrl }: SealedCookieOptions) => {
  // With the name in the key, the value of one cookie cannot stand in for that of another.
  const key = new Uint8Array(hkdfSync('sha256', secret, '', `room-ledger ${name}`, bytes.key))
  const seal = (value: Value, until: number): string => {
    const nonce = randomBytes(bytes.nonce)
    const cipher = createCipheriv(algorithm, key, nonce)
    const text = JSON.stringify({ value, until })
    return Buffer.concat([nonce, cipher.update(text), cipher.final(), cipher.getAuthTag()]).toString('base64url')
  }
  const open = (sealed: string) => {
    const all = Buffer.from(sealed, 'base64url')
    if (all.length < bytes.nonce + bytes.tag) {
      return undefined
    }
    const decipher = createDecipheriv(algorithm, key, all.subarray(0, bytes.nonce), { authTagLength: bytes.tag })
    decipher.setAuthTag(all.subarray(-bytes.tag))
    try {
      const text = Buffer.concat([decipher.update(all.subarray(bytes.nonce, -bytes.tag)), decipher.final()])
      const opened = JSON.parse(text.toString()) as { readonly value: Value; readonly until: number }
      return opened.until > Date.now() ? opened : undefined
    } catch {
      return undefined
    }
  }

  const isSecure = ({ protocol }: FastifyRequest): boolean => protocol === 'https' || publicUrl?.startsWith('https:') === true
  const basePath = getBasePath(publicUrl)
  const prefix = basePath === '' ? '__Host-' : '__Secure-'
  const nameFor = (request: FastifyRequest): string => (isSecure(request) ? prefix + name : name)
  /** A page that was opened past the proxy asks for the service at the root. */
  const pathFor = ({ headers: { origin } }: FastifyRequest): string =>
    basePath === '' || (origin !== undefined && origin !== new URL(publicUrl!).origin) ? '/' : basePath
  const send = (request: FastifyRequest, reply: FastifyReply, value: string, seconds: number): void => {
    const flags = `Path=${pathFor(request)}; Max-Age=${seconds}; HttpOnly; SameSite=${sameSite}${isSecure(request) ? '; Secure' : ''}`
    void reply.header('Set-Cookie', `${nameFor(request)}=${value}; ${flags}`)
  }
  const sent = (request: FastifyRequest): string | undefined => {
    const start = `${nameFor(request)}=`
    const pairs = request.headers.cookie?.split(';').map((pair) => pair.trim())
    return pairs?.find((pair) => pair.startsWith(start))?.slice(start.length)
  }
  return {
    isSent: (request: FastifyRequest): boolean => sent(request) !== undefined,
    /** @returns undefined where there is none, or one that was altered or is out of date */
    read: (request: FastifyRequest) => open(sent(request) ?? ''),
    /** @param until milliseconds since 1970 */
    write: (request: FastifyRequest, reply: FastifyReply, value: Value, until: number): void =>
      send(request, reply, seal(value, until), Math.floor((until - Date.now()) / 1000)),
    remove: (request: FastifyRequest, reply: FastifyReply): void => send(request, reply, '', 0),
  }
}
export type SealedCookie<Value> = ReturnType<typeof createSealedCookie<Value>>
