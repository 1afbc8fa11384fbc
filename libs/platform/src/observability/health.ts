import { Controller, Get, Inject, ServiceUnavailableException } from '@nestjs/common'
import { HealthCheckService, type HealthCheckResult, type HealthIndicatorResult } from '@nestjs/terminus'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import { withTimeout } from '#async'
import { Public } from '../routes/decorators.js'
import { RouteFlags } from '../routes/route-options.js'
import { createToken } from '../injection/index.js'
import { LOGGER, type Logger } from '../logging/index.js'
import { Problem } from '../problems/problem.js'

export interface HealthResult {
  readonly ok: boolean
  readonly detail: object
}

/** A check that must pass for the service to be ready. */
export interface HealthCheck {
  readonly name: string
  /** An informational check is reported, but does not affect readiness. */
  readonly informational?: boolean
  /** Runs the check. It fails if it throws or takes over five seconds. The error is logged but hidden from the public endpoint. */
  check(): Promise<HealthResult>
}

export const HEALTH_CHECKS = createToken<readonly HealthCheck[]>('HEALTH_CHECKS')
const checkTimeoutMs = 5000

@ApiTags('operating')
@Public()
@Controller('health')
export class HealthController {
  constructor(
    @Inject(HealthCheckService) private readonly health: HealthCheckService,
    @Inject(HEALTH_CHECKS) private readonly checks: readonly HealthCheck[],
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  @RouteFlags({ unbounded: true })
  @Get('live')
  @ApiOperation({ summary: 'Check whether the process is alive' })
  getLiveness() {
    return { status: 'ok' }
  }

  @Get('ready')
  @ApiOperation({ summary: 'Get service readiness and the health of each component' })
  async getReadiness(): Promise<HealthCheckResult & Readonly<Record<string, unknown>>> {
    try {
      const result = await this.health.check(this.checks.map((check) => () => this.runCheck(check)))
      return { ...collectStates(result), ...result }
    } catch (error) {
      if (!(error instanceof ServiceUnavailableException)) {
        throw error
      }
      throw notReadyProblem(error.getResponse() as HealthCheckResult)
    }
  }

  private async runCheck(check: HealthCheck): Promise<HealthIndicatorResult> {
    const { name, informational = false } = check
    const { ok, detail } = await withTimeout(checkTimeoutMs, () => check.check()).catch((error: unknown) => {
      this.logger.warn({ context: 'health', err: error, check: name }, 'Health check failed')
      return { ok: false, detail: { error: 'The check failed. See the log for details.' } }
    })
    const status = ok || informational ? 'up' : 'down'
    return { [name]: { ...detail, ...(informational && { reachable: ok }), status } } as HealthIndicatorResult
  }
}

/** Copies each check's `state` to the top level of the response, keyed by the name of the check. */
const collectStates = ({ details }: HealthCheckResult): Readonly<Record<string, unknown>> =>
  Object.fromEntries(Object.entries(details).flatMap(([name, { state }]) => (typeof state === 'string' ? [[name, state]] : [])))

const notReadyProblem = ({ error: failures = {} }: HealthCheckResult): Problem => {
  const names = Object.keys(failures)
  return new Problem({
    type: 'not-ready',
    detail: names.length > 0 ? `Failing health checks: ${names.join(', ')}.` : 'The service is stopping.',
    errors: Object.fromEntries(Object.entries(failures).map(([name, result]) => [name, [describeFailure(result)]])),
  })
}

const describeFailure = (result: object = {}): string => {
  const detail = Object.fromEntries(Object.entries(result).filter(([name]) => name !== 'status'))
  return Object.keys(detail).length > 0 ? `is down: ${JSON.stringify(detail)}` : 'is down'
}
