import { Body, Controller, HttpCode, Post } from '@nestjs/common'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import { CurrentRequester, RequireScopes, type Requester } from '#platform'
import { ResumeRetentionDto } from './dto/resume-retention.dto.js'
import { RetentionControl, type RetentionPauseStatus } from './retention-control.service.js'

@ApiTags('operating')
@Controller('v1/retention')
export class RetentionController {
  constructor(private readonly retention: RetentionControl) {}

  @Post('resume')
  @HttpCode(200)
  @RequireScopes('admin')
  @ApiOperation({
    summary: 'Resume retention and erasures after decisions may have been lost',
    description:
      'Place any missing holds first, because a run that is due begins within seconds. Webhooks are resumed one by one. Repeating the request changes nothing.',
  })
  resumeRetention(@Body() { reason }: ResumeRetentionDto, @CurrentRequester() by: Requester): Promise<RetentionPauseStatus> {
    return this.retention.resume(reason, by)
  }
}
