import type { IncomingMessage, ServerResponse } from 'node:http'
import helmet from 'helmet'
import { isApiDocsRoute } from './open-api.js'

/** Nothing of what the API answers is a page that runs: should a browser take it for one all the same, it finds every door shut. */
const nothing = { defaultSrc: ["'none'"], baseUri: ["'none'"], formAction: ["'none'"], frameAncestors: ["'none'"] }

/**
 * The page of the API runs scripts of this very address, none that stand in it. Its styles are another matter: Swagger UI
 * writes them into its elements.
 */
const apiPage = {
  ...nothing,
  scriptSrc: ["'self'"],
  styleSrc: ["'self'", "'unsafe-inline'"],
  imgSrc: ["'self'", 'data:'],
  connectSrc: ["'self'"],
}

/** The console runs nothing that stands in the page itself, and asks no other host: covers of rooms lie at others, and stay away. */
const consolePage = {
  ...nothing,
  scriptSrc: ["'self'"],
  styleSrc: ["'self'"],
  imgSrc: ["'self'", 'data:'],
  connectSrc: ["'self'"],
  workerSrc: ["'self'"],
  manifestSrc: ["'self'"],
  fontSrc: ["'self'"],
  formAction: ["'self'"],
}

/** The headers of helmet, computed once: computing them costs more than most requests do. */
const headersWith = (directives: typeof nothing): Readonly<Record<string, string>> => {
  const headers: Record<string, string> = {}
  const set = helmet({
    contentSecurityPolicy: { useDefaults: false, directives },
    xFrameOptions: { action: 'deny' },
    // Set below, once it is known that the client came by TLS.
    strictTransportSecurity: false,
    xPoweredBy: false,
  })
  // In lower case, as Fastify keeps them: it would make each name anew for each answer.
  const answer = { setHeader: (name: string, value: string) => void (headers[name.toLowerCase()] = value) }
  set({} as IncomingMessage, answer as unknown as ServerResponse, () => undefined)
  // Most answers are for one credential alone and change by the second. A route whose answer may be kept says so itself.
  return { ...headers, 'cache-control': 'no-store' }
}

const usual = headersWith(nothing)
const onApiPage = headersWith(apiPage)
/** For the files of the console, in the place of the usual headers. */
export const consoleHeaders = { ...headersWith(consolePage), 'referrer-policy': 'same-origin' }

/** Of the answers of a route; without one, of what Fastify answers before any route is found. */
export const getSecurityHeaders = (route?: string): Readonly<Record<string, string>> => (isApiDocsRoute(route) ? onApiPage : usual)

/**
 * HSTS goes out only with what was asked for over TLS, as a trusted proxy says: the service itself speaks none, and on plain HTTP
 * browsers ignore the header.
 */
export const setHstsHeader = helmet.strictTransportSecurity()
