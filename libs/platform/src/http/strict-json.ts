import type { FastifyInstance } from 'fastify'
import { SerializedJson } from '#formats'
import { invalidFieldProblem, Problem } from '../problems/problem.js'
import { maxBodyBytes } from './body-limit.js'
import { findJsonViolation } from './json-violations.js'

/**
 * Registers the body parser and the response serializer. A route with the `rawBody` flag receives the unparsed bytes.
 *
 * A body must be a JSON object in valid UTF-8, with no duplicate keys, prototype keys, or numbers that would lose digits. Anything else
 * gets a 400, 413, or 415. An empty body is parsed as undefined, and the route decides whether it needs one. The body of a request to an
 * unknown path is not validated, so that the response is always 404.
 *
 * The serializer sends a `SerializedJson` unchanged, because it is already serialized.
 */
export const registerStrictJson = (fastify: FastifyInstance): void => {
  fastify.setReplySerializer((payload) => {
    if (!(payload instanceof SerializedJson)) {
      return JSON.stringify(payload)
    }
    const { text } = payload
    // Fastify accepts a Buffer here, although its types allow only strings. Wrapping the bytes in a Buffer does not copy them.
    return typeof text === 'string' ? text : (Buffer.from(text.buffer, text.byteOffset, text.length) as unknown as string)
  })
  fastify.removeAllContentTypeParsers()
  fastify.addContentTypeParser('*', { parseAs: 'buffer', bodyLimit: maxBodyBytes }, (request, body, done) => {
    if (request.routeOptions.config.rawBody) {
      done(null, body)
      return
    }
    try {
      done(null, request.is404 ? undefined : parseBody(request.headers, body as Buffer))
    } catch (error) {
      done(error as Error)
    }
  })
}

interface BodyHeaders {
  readonly 'content-type'?: string | undefined
  readonly 'content-encoding'?: string | undefined
}

const parseBody = (headers: BodyHeaders, body: Buffer): unknown => {
  if (body.length === 0) {
    return undefined
  }
  if (!/^application\/([\w.+-]+\+)?json\s*(;|$)/i.test(headers['content-type'] ?? '')) {
    throw new Problem({ type: 'unsupported-media-type', detail: 'Send Content-Type: application/json.' })
  }
  if (!/^(identity)?$/i.test(headers['content-encoding'] ?? '')) {
    throw new Problem({ type: 'unsupported-media-type', detail: 'Send the body uncompressed, without Content-Encoding.' })
  }
  const json = decodeUtf8(body)
  const value = parseJson(json)
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    throw invalidBodyProblem('body', 'must be a JSON object')
  }
  const violation = findJsonViolation(json)
  if (violation) {
    throw invalidBodyProblem(violation.path, violation.message)
  }
  return value
}

const decodeUtf8 = (body: Buffer): string => {
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(body)
  } catch {
    throw invalidBodyProblem('body', 'is not valid UTF-8')
  }
}

const parseJson = (json: string): unknown => {
  try {
    return JSON.parse(json)
  } catch (error) {
    // V8 quotes the text around an unexpected token, or the whole of a short body. That text may be a secret.
    const reason = (error as Error).message.replace(/(, (\.\.\.)?)?".*is not valid JSON$/s, '') || 'Unexpected text'
    throw invalidBodyProblem('body', `is not valid JSON: ${reason}`)
  }
}

const invalidBodyProblem = (path: string, message: string): Problem =>
  invalidFieldProblem(path, message, `${path === 'body' ? 'The body' : path} ${message}.`)
