import { Controller, Get, Header } from '@nestjs/common'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import { Public } from '../auth/decorators.js'
import { registry } from './instruments.js'

@ApiTags('operating')
@Public()
@Controller('metrics')
export class MetricsController {
  @Get()
  @Header('Content-Type', registry.contentType)
  @ApiOperation({ summary: 'Metrics for Prometheus' })
  getMetrics(): Promise<string> {
    return registry.metrics()
  }
}
