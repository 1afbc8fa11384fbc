import { HttpException } from '@nestjs/common'
import { Problem, type ProblemOptions } from './problem.js'
import { problemTypes } from './problem-types.js'

/** Statuses that Nest and Fastify raise by themselves. */
const byStatus: Readonly<Record<number, ProblemOptions['type']>> = {
  401: 'unauthorized',
  403: 'forbidden',
  404: 'not-found',
  412: 'precondition-failed',
  413: 'payload-too-large',
  415: 'unsupported-media-type',
  429: 'too-many-requests',
  503: 'not-ready',
}

/** Names of the errors of an unavailable store. A write that fails with one of them may still have taken effect. */
const storeErrors: readonly unknown[] = ['StoreUnavailable', 'ConcurrencyExhausted']

/**
 * Turns any error into an answer. Messages of the framework are left out if they repeat the address with its query; messages of an
 * unforeseen error always are.
 */
export const toProblem = (error: unknown): Problem => {
  if (error instanceof Problem) {
    return error
  }
  const { name, code, statusCode, message } = (error ?? {}) as Readonly<Record<string, unknown>>
  if (storeErrors.includes(name)) {
    return new Problem({ type: 'store-unavailable', detail: problemTypes['store-unavailable'].meaning })
  }
  if (name === 'StreamDeleted') {
    return new Problem({ type: 'room-record-deleted', detail: problemTypes['room-record-deleted'].meaning })
  }
  if (code === 'FST_ERR_BAD_URL') {
    return new Problem({ type: 'invalid-request', detail: 'The address is not percent-encoded UTF-8.' })
  }
  const status = error instanceof HttpException ? error.getStatus() : typeof statusCode === 'number' ? statusCode : 500
  const type = byStatus[status] ?? (status >= 400 && status < 500 ? 'invalid-request' : 'internal-error')
  return new Problem({ type, detail: detailFor(type, status, message) })
}

const detailFor = (type: ProblemOptions['type'], status: number, message: unknown): string => {
  if (type === 'internal-error') {
    return 'Something went wrong here; it has been logged.'
  }
  if (type === 'not-found') {
    return 'Nothing answers at this address and method.'
  }
  if (status === 414) {
    return 'The address is too long.'
  }
  if (type === 'invalid-request' && typeof message === 'string' && !message.includes('/')) {
    return message
  }
  return problemTypes[type].meaning
}
