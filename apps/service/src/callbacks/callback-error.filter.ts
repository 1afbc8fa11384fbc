import { Catch, Inject, type ArgumentsHost } from '@nestjs/common'
import type { FastifyRequest } from 'fastify'
import { LOGGER, ProblemFilter, toProblem, type Logger } from '#platform'
import { CallbackMonitor } from './monitoring/callback-monitor.js'

/** Records a failed callback in the statistics and metrics, then sends the standard error response. */
@Catch()
export class CallbackErrorFilter extends ProblemFilter {
  constructor(
    @Inject(LOGGER) logger: Logger,
    private readonly monitor: CallbackMonitor,
  ) {
    super(logger)
  }

  override catch(error: unknown, host: ArgumentsHost): void {
    this.monitor.recordRejected(toProblem(error), host.switchToHttp().getRequest<FastifyRequest>())
    // oxlint-disable-next-line promise/no-promise-in-callback, promise/valid-params -- This is Nest's filter method, not a promise.
    super.catch(error, host)
  }
}
