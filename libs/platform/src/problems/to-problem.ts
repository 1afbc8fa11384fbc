import { HttpException } from '@nestjs/common'
import { Problem } from './problem.js'
import { problemTypes, type ProblemType } from './problem-types.js'

/** The problem types for errors that Nest and Fastify throw themselves. */
const typesByStatus: Readonly<Record<number, ProblemType>> = {
  401: 'unauthorized',
  403: 'forbidden',
  404: 'not-found',
  412: 'precondition-failed',
  413: 'payload-too-large',
  415: 'unsupported-media-type',
  429: 'too-many-requests',
  503: 'not-ready',
}

/** The errors that mean the store is unavailable. A write that fails with one of them may still have taken effect. */
const storeErrorNames: readonly unknown[] = ['StoreUnavailableError', 'UnreadableLedgerError', 'ConcurrencyExhaustedError']

/**
 * Converts any error to a problem. The message of an unexpected error is never exposed. A framework message is dropped if it might repeat
 * the URL, whose query string may contain a secret.
 */
export const toProblem = (error: unknown): Problem => {
  if (error instanceof Problem) {
    return error
  }
  const { name, code, statusCode, message, deniedStream } = (error ?? {}) as Readonly<Record<string, unknown>>
  if (typeof deniedStream === 'string' && deniedStream.startsWith('room-')) {
    return new Problem({ type: 'room-access-denied', detail: problemTypes['room-access-denied'].meaning })
  }
  if (storeErrorNames.includes(name)) {
    return new Problem({ type: 'store-unavailable', detail: problemTypes['store-unavailable'].meaning })
  }
  if (name === 'StreamDeleted') {
    return new Problem({ type: 'room-record-deleted', detail: problemTypes['room-record-deleted'].meaning })
  }
  if (code === 'FST_ERR_BAD_URL') {
    return new Problem({ type: 'invalid-request', detail: 'The URL is not valid percent-encoded UTF-8.' })
  }
  const fastifyStatus = typeof statusCode === 'number' ? statusCode : 500
  const status = error instanceof HttpException ? error.getStatus() : fastifyStatus
  const type = typesByStatus[status] ?? (status >= 400 && status < 500 ? 'invalid-request' : 'internal-error')
  return new Problem({ type, detail: chooseDetail(type, status, message) })
}

const chooseDetail = (type: ProblemType, status: number, message: unknown): string => {
  if (type === 'internal-error') {
    return 'An unexpected error occurred. It has been logged with this request ID.'
  }
  if (type === 'not-found') {
    return 'No endpoint matches this method and path.'
  }
  if (status === 414) {
    return 'The URL is too long.'
  }
  if (type === 'invalid-request' && typeof message === 'string' && !message.includes('/')) {
    return message
  }
  return problemTypes[type].meaning
}
