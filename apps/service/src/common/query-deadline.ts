import { createParamDecorator, type ExecutionContext } from '@nestjs/common'
import type { FastifyRequest } from 'fastify'
import { Deadline } from '#async'
import { maxCatchUpWaitMs } from '#ledger'

declare module 'fastify' {
  interface FastifyRequest {
    queryDeadline?: Deadline
  }
}

/** Returns the deadline that a request's waits for erasures, the inbox, and the read models share. It starts with the first call. */
export const getQueryDeadline = (request: FastifyRequest): Deadline => (request.queryDeadline ??= new Deadline(maxCatchUpWaitMs))

/** Injects the request's deadline, for a lookup that waits only if it does not find its record. */
export const QueryDeadline = createParamDecorator((_: unknown, context: ExecutionContext): Deadline =>
  getQueryDeadline(context.switchToHttp().getRequest<FastifyRequest>()),
)
