import type { IncomingMessage, ServerResponse } from 'node:http'
import helmet from 'helmet'
import { isApiDocsRoute } from './open-api.js'

/** API responses are not meant to be rendered. If a browser renders one anyway, this policy blocks all scripts and resources. */
const denyAllPolicy = { defaultSrc: ["'none'"], baseUri: ["'none'"], formAction: ["'none'"], frameAncestors: ["'none'"] }

/** Allows same-origin scripts but no inline scripts. Inline styles are allowed because Swagger UI needs them. */
const apiDocsPolicy = {
  ...denyAllPolicy,
  scriptSrc: ["'self'"],
  styleSrc: ["'self'", "'unsafe-inline'"],
  imgSrc: ["'self'", 'data:'],
  connectSrc: ["'self'"],
}

/** The web console's content security policy. It blocks inline code and other hosts, including externally hosted room cover images. */
const consolePolicy = {
  ...denyAllPolicy,
  scriptSrc: ["'self'"],
  styleSrc: ["'self'"],
  imgSrc: ["'self'", 'data:'],
  connectSrc: ["'self'"],
  workerSrc: ["'self'"],
  manifestSrc: ["'self'"],
  fontSrc: ["'self'"],
  formAction: ["'self'"],
}

/** Runs helmet once and captures the headers that it sets. Running it for every request would cost more than most handlers do. */
const buildHeaders = (directives: typeof denyAllPolicy): Readonly<Record<string, string>> => {
  const headers: Record<string, string> = {}
  const middleware = helmet({
    contentSecurityPolicy: { useDefaults: false, directives },
    xFrameOptions: { action: 'deny' },
    // The HSTS header is added separately by `setHstsHeader`, and only if the request arrived over TLS.
    strictTransportSecurity: false,
    xPoweredBy: false,
  })
  // Fastify stores header names in lowercase. Lowercasing them once here avoids allocating new strings for every response.
  const fakeResponse = { setHeader: (name: string, value: string) => void (headers[name.toLowerCase()] = value) }
  middleware({} as IncomingMessage, fakeResponse as unknown as ServerResponse, () => undefined)
  // Most responses are specific to one credential and change constantly. A cacheable route overrides this header.
  return { ...headers, 'cache-control': 'no-store' }
}

const defaultHeaders = buildHeaders(denyAllPolicy)
const apiDocsHeaders = buildHeaders(apiDocsPolicy)
/** The security headers for the web console's pages and assets. They replace the default headers. */
export const consoleHeaders = { ...buildHeaders(consolePolicy), 'referrer-policy': 'same-origin' }

/** Returns the security headers for a route. Omit `route` if the response is sent before any route is matched. */
export const getSecurityHeaders = (route?: string): Readonly<Record<string, string>> =>
  isApiDocsRoute(route) ? apiDocsHeaders : defaultHeaders

/**
 * Sets the HSTS header. Call it only if a trusted proxy reports that the request arrived over TLS. The service does not terminate TLS
 * itself, and browsers ignore HSTS over plain HTTP.
 */
export const setHstsHeader = helmet.strictTransportSecurity()
