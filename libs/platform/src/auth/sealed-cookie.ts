import { parseCookie } from 'cookie'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { getBasePath } from '../routes/paths.js'
import { createSealer } from './sealer.js'

/** Times are in Unix milliseconds. */
export interface CookieContent<Value> {
  readonly value: Value
  /** When the value expires. */
  readonly until: number
  /** If set, the cookie can be read until this later time, so that its expired value can be renewed. */
  readonly renewableUntil?: number | undefined
}

interface SealedCookieOptions {
  readonly name: string
  /** With `Lax`, the cookie is also sent when the user navigates here from another site. */
  readonly sameSite: 'Strict' | 'Lax'
  /** The encryption secret. It must be the same on all instances, so that each can read the cookies set by the others. */
  readonly secret: Uint8Array
  readonly publicUrl: string | undefined
}

/**
 * Creates an HttpOnly cookie whose value is encrypted and authenticated, so that only the service can read or create it.
 *
 * Over TLS, the name has the prefix `__Host-`, which prevents other hosts in the domain and plain HTTP pages from setting the cookie.
 * If the service runs under a base path, the cookie is limited to that path, so that other services on the host do not receive it.
 * Browsers do not allow `__Host-` with a path, so the prefix is then `__Secure-` (RFC 6265bis, section 4.1.3).
 */
export const createSealedCookie = <Value>({ name, sameSite, secret, publicUrl }: SealedCookieOptions) => {
  const { seal, unseal } = createSealer<CookieContent<Value>>(secret, name)

  const isSecure = ({ protocol }: FastifyRequest): boolean => protocol === 'https' || publicUrl?.startsWith('https:') === true
  const basePath = getBasePath(publicUrl)
  const prefix = basePath === '' ? '__Host-' : '__Secure-'
  const getCookieName = (request: FastifyRequest): string => (isSecure(request) ? prefix + name : name)

  /**
   * Returns the cookie's `Path` attribute, which is normally the base path. If the browser bypassed the proxy, its URLs do not include the
   * base path, so the result is `/`.
   */
  const getCookiePath = ({ headers: { origin } }: FastifyRequest): string =>
    basePath === '' || (origin !== undefined && origin !== new URL(publicUrl!).origin) ? '/' : basePath

  const setCookie = (request: FastifyRequest, reply: FastifyReply, value: string, maxAgeSeconds: number): void => {
    const secure = isSecure(request) ? '; Secure' : ''
    const attributes = `Path=${getCookiePath(request)}; Max-Age=${maxAgeSeconds}; HttpOnly; SameSite=${sameSite}${secure}`
    void reply.header('Set-Cookie', `${getCookieName(request)}=${value}; ${attributes}`)
  }

  const getCookie = (request: FastifyRequest): string | undefined => parseCookie(request.headers.cookie ?? '')[getCookieName(request)]

  return {
    /** Some clients send a removed cookie back with an empty value. */
    isSent: (request: FastifyRequest): boolean => Boolean(getCookie(request)),
    /** Returns the cookie's value, or undefined if the cookie is missing, was tampered with, or has expired. */
    read: async (request: FastifyRequest): Promise<CookieContent<Value> | undefined> => {
      const sealed = getCookie(request)
      const content = sealed ? await unseal(sealed) : undefined
      return content && (content.renewableUntil ?? content.until) > Date.now() ? content : undefined
    },
    write: async (request: FastifyRequest, reply: FastifyReply, value: Value, until: number, renewableUntil?: number): Promise<void> =>
      setCookie(request, reply, await seal({ value, until, renewableUntil }), Math.floor(((renewableUntil ?? until) - Date.now()) / 1000)),
    remove: (request: FastifyRequest, reply: FastifyReply): void => setCookie(request, reply, '', 0),
  }
}
export type SealedCookie<Value> = ReturnType<typeof createSealedCookie<Value>>
