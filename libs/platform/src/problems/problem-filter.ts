import { Catch, Inject, type ArgumentsHost, type ExceptionFilter } from '@nestjs/common'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { describeRequest, toRedactedPath } from '../routes/paths.js'
import { LOGGER, type Logger } from '../logging/index.js'
import { sendProblem } from './send-problem.js'
import { toProblem } from './to-problem.js'

/** Converts every thrown value to problem details. An unexpected error is logged, and the client gets a 500 without its message. */
@Catch()
export class ProblemFilter implements ExceptionFilter {
  constructor(@Inject(LOGGER) private readonly logger: Logger) {}

  catch(error: unknown, host: ArgumentsHost): void {
    const http = host.switchToHttp()
    const request = http.getRequest<FastifyRequest>()
    const reply = http.getResponse<FastifyReply>()
    const problem = toProblem(error)
    if (problem.options.type === 'internal-error') {
      this.logger.error({ context: 'http', err: error, requestId: request.id, req: describeRequest(request) }, 'Unexpected error')
    }
    if (reply.raw.headersSent) {
      // The response has already started. Destroy the connection, so that the client does not mistake a partial response for a complete
      // one.
      reply.raw.destroy()
      return
    }
    sendProblem(reply, problem, toRedactedPath(request.url))
  }
}
