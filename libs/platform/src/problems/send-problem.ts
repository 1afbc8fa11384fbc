import type { FastifyReply } from 'fastify'
import { Problem } from './problem.js'

export const problemMediaType = 'application/problem+json'

/** The `Retry-After` value for a 429 or 503 response whose problem does not set one. */
const defaultRetryAfterSeconds = 1

/** Sends a problem details response. `instance` is the requested path, without its query string or any secrets. */
export const sendProblem = (reply: FastifyReply, problem: Problem, instance: string): FastifyReply => {
  const { retryAfter, headers } = problem.options
  const retryAfterSeconds = retryAfter ?? (problem.status === 429 || problem.status === 503 ? defaultRetryAfterSeconds : undefined)
  if (retryAfterSeconds !== undefined) {
    reply.header('Retry-After', String(Math.ceil(retryAfterSeconds)))
  }
  if (problem.status === 401) {
    reply.header('WWW-Authenticate', 'Bearer')
  }
  for (const [name, value] of Object.entries(headers ?? {})) {
    reply.header(name, value)
  }
  // Send a string to stop Nest and Fastify from serializing the body again with a different content type.
  return reply
    .status(problem.status)
    .header('Content-Type', problemMediaType)
    .header('Cache-Control', 'no-store')
    .header('X-Request-Id', reply.request.id)
    .send(JSON.stringify(problem.toBody(instance, reply.request.id)))
}
