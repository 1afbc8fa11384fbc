import type { FastifyInstance } from 'fastify'
import { SerializedJson } from '#formats'
import { invalidFieldProblem, Problem } from '../problems/problem.js'
import { maxBodyBytes } from './body-limit.js'
import { findJsonViolation } from './json-violations.js'

/**
 * Reads bodies: JSON objects in strict UTF-8, without double keys, numbers that would lose digits, or keys that every object
 * has by nature. Anything else is 400, 413 or 415. No body at all is undefined: whether a route needs one is for the route. At an
 * unknown address any body will do: the answer is 404.
 *
 * Writes answers; a `JsonText` is sent as it is.
 */
export const registerStrictJson = (fastify: FastifyInstance): void => {
  fastify.setReplySerializer((answer) => {
    if (!(answer instanceof SerializedJson)) {
      return JSON.stringify(answer)
    }
    const { text } = answer
    // Fastify sends a `Buffer` too, though its types name only text. This one shares the memory of the bytes.
    return typeof text === 'string' ? text : (Buffer.from(text.buffer, text.byteOffset, text.length) as unknown as string)
  })
  fastify.removeAllContentTypeParsers()
  fastify.addContentTypeParser('*', { parseAs: 'buffer', bodyLimit: maxBodyBytes }, (request, body, done) => {
    if (request.routeOptions.config.rawBody) {
      done(null, body)
      return
    }
    try {
      done(null, request.is404 ? undefined : readJson(request.headers, body as Buffer))
    } catch (error) {
      done(error as Error)
    }
  })
}

interface BodyHeaders {
  readonly 'content-type'?: string | undefined
  readonly 'content-encoding'?: string | undefined
}

const readJson = (headers: BodyHeaders, body: Buffer): unknown => {
  if (body.length === 0) {
    return undefined
  }
  if (!/^application\/([\w.+-]+\+)?json\s*(;|$)/i.test(headers['content-type'] ?? '')) {
    throw new Problem({ type: 'unsupported-media-type', detail: 'Send Content-Type: application/json.' })
  }
  if (!/^(identity)?$/i.test(headers['content-encoding'] ?? '')) {
    throw new Problem({ type: 'unsupported-media-type', detail: 'Send the body as it is, without Content-Encoding.' })
  }
  const text = decode(body)
  const value = parse(text)
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    throw unusable('body', 'must be a JSON object')
  }
  const flaw = findJsonViolation(text)
  if (flaw) {
    throw unusable(flaw.path, flaw.message)
  }
  return value
}

const decode = (body: Buffer): string => {
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(body)
  } catch {
    throw unusable('body', 'is not valid UTF-8')
  }
}

const parse = (text: string): unknown => {
  try {
    return JSON.parse(text)
  } catch (error) {
    throw unusable('body', `is not JSON: ${(error as Error).message}`)
  }
}

const unusable = (place: string, message: string): Problem =>
  invalidFieldProblem(place, message, `${place === 'body' ? 'The body' : place} ${message}.`)
