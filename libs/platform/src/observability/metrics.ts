import { Controller, Get, Header, Req } from '@nestjs/common'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import { Public, type AuthenticatedRequest } from '../routes/decorators.js'
import { metricsRegistry } from './instruments.js'
import { renderMetrics } from './render-metrics.js'

@ApiTags('operating')
@Public()
@Controller('metrics')
export class MetricsController {
  @Get()
  @Header('Content-Type', metricsRegistry.contentType)
  @ApiOperation({
    summary: 'Get metrics in the Prometheus format',
    description: 'Without a credential that has `metrics:read` or `admin`, no label names a consumer, a webhook, or a stream.',
  })
  getMetrics(@Req() request: AuthenticatedRequest): Promise<string> {
    return renderMetrics(request)
  }
}
