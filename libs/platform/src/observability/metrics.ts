import { Controller, Get, Header } from '@nestjs/common'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import { Public } from '../routes/decorators.js'
import { metricsRegistry } from './instruments.js'

@ApiTags('operating')
@Public()
@Controller('metrics')
export class MetricsController {
  @Get()
  @Header('Content-Type', metricsRegistry.contentType)
  @ApiOperation({ summary: 'Get metrics in the Prometheus format' })
  getMetrics(): Promise<string> {
    return metricsRegistry.metrics()
  }
}
