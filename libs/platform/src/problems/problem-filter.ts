import { Catch, Inject, type ArgumentsHost, type ExceptionFilter } from '@nestjs/common'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { describeRequest, toRedactedPath } from '../http/paths.js'
import { LOGGER, type Logger } from '../logging/index.js'
import { sendProblem } from './send-problem.js'
import { toProblem } from './to-problem.js'

/** Turns everything that is thrown into problem details; an unexpected error is logged, and answered with 500 without its message. */
@Catch()
export class ProblemFilter implements ExceptionFilter {
  constructor(@Inject(LOGGER) private readonly logger: Logger) {}

  catch(error: unknown, host: ArgumentsHost): void {
    const http = host.switchToHttp()
    const request = http.getRequest<FastifyRequest>()
    const reply = http.getResponse<FastifyReply>()
    const problem = toProblem(error)
    if (problem.options.type === 'internal-error') {
      this.logger.error({ context: 'http', err: error, requestId: request.id, req: describeRequest(request) }, 'unforeseen error')
    }
    // Too late for an answer of our own: a reader of half a stream must not take it for the whole.
    if (reply.raw.headersSent) {
      reply.raw.destroy()
    } else {
      sendProblem(reply, problem, toRedactedPath(request.url))
    }
  }
}
