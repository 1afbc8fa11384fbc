import { Controller, Get, Inject, ServiceUnavailableException } from '@nestjs/common'
import { HealthCheckService, type HealthCheckResult, type HealthIndicatorResult } from '@nestjs/terminus'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import { Public } from '../auth/decorators.js'
import { RouteFlags } from '../auth/route-options.js'
import { LOGGER, type Logger } from '../logging/index.js'
import { Problem } from '../problems/problem.js'
import { withTimeout } from './with-timeout.js'

export interface HealthResult {
  readonly ok: boolean
  readonly detail: object
}

/** Something that must be well for the service to be ready; an informational one is only shown. */
export interface HealthCheck {
  readonly name: string
  readonly informational?: boolean
  /** Five seconds without an answer count as not ok. What it throws is logged, not shown: anybody may ask. */
  check(): Promise<HealthResult>
}

export const HEALTH_CHECKS = Symbol('health checks')
const patienceMs = 5000

@ApiTags('operating')
@Public()
@Controller('health')
export class HealthController {
  constructor(
    @Inject(HealthCheckService) private readonly health: HealthCheckService,
    @Inject(HEALTH_CHECKS) private readonly checks: readonly HealthCheck[],
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  /** The process answers: nothing more. */
  @RouteFlags({ unbounded: true })
  @Get('live')
  @ApiOperation({ summary: 'Whether the process answers' })
  getLiveness() {
    return { status: 'ok' }
  }

  @Get('ready')
  @ApiOperation({ summary: 'Whether the service can do its work, and how its parts are' })
  async getReadiness(): Promise<HealthCheckResult & Readonly<Record<string, unknown>>> {
    try {
      const result = await this.health.check(this.checks.map((check) => () => this.indicate(check)))
      return { ...statesIn(result), ...result }
    } catch (error) {
      if (!(error instanceof ServiceUnavailableException)) {
        throw error
      }
      throw notReady(error.getResponse() as HealthCheckResult)
    }
  }

  private async indicate(check: HealthCheck): Promise<HealthIndicatorResult> {
    const { name, informational = false } = check
    const { ok, detail } = await withTimeout(patienceMs, () => check.check()).catch((error: unknown) => {
      this.logger.warn({ context: 'health', err: error, check: name }, 'health check failed')
      return { ok: false, detail: { error: 'failed; the log says why' } }
    })
    const status = ok || informational ? 'up' : 'down'
    return { [name]: { ...detail, ...(informational && { reachable: ok }), status } } as HealthIndicatorResult
  }
}

/** A state also stands at the top, as in `drift: held`. */
const statesIn = ({ details }: HealthCheckResult): Readonly<Record<string, unknown>> =>
  Object.fromEntries(Object.entries(details).flatMap(([name, { state }]) => (typeof state === 'string' ? [[name, state]] : [])))

const notReady = ({ error = {} }: HealthCheckResult): Problem =>
  new Problem({
    type: 'not-ready',
    detail: `Not well: ${Object.keys(error).join(', ') || 'the service is shutting down'}.`,
    errors: Object.fromEntries(Object.entries(error).map(([name, indicated]) => [name, [describe(indicated)]])),
  })

const describe = (indicated: object = {}): string => {
  const detail = Object.fromEntries(Object.entries(indicated).filter(([name]) => name !== 'status'))
  return Object.keys(detail).length > 0 ? `is down: ${JSON.stringify(detail)}` : 'is down'
}
