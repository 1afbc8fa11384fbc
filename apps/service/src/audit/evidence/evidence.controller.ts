import { Controller, Get, Query, Req, Res } from '@nestjs/common'
import { QueryBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import { type AuthenticatedRequest, RequireScopes } from '#platform'
import { unwrapOrThrow } from '../../common/errors/refusals.js'
import { attachmentHeaders, DownloadSender } from '../../common/streaming/download-sender.js'
import { nameAfterSelection } from '../../common/streaming/file-name.js'
import { GetEvidenceDto } from './get-evidence.dto.js'
import { writeEvidenceZip } from './write-zip.js'
import { GetEvidenceQuery } from './get-evidence.handler.js'

@ApiTags('audit')
@RequireScopes('audit:read')
@Controller('v1/audit/evidence')
export class EvidenceController {
  constructor(
    private readonly queryBus: QueryBus,
    private readonly downloadSender: DownloadSender,
  ) {}

  @Get()
  @ApiOperation({
    summary: 'Download everything that an outside auditor needs, as a ZIP file',
    description:
      'The file contains an export, the public key, the checkpoint, the offline verifier, and instructions. With a room, an account, or a period, the export has the matching facts, requests, outcomes, and seat and presence events. Without any, it is the whole ledger.',
  })
  async getEvidence(@Query() query: GetEvidenceDto, @Req() request: AuthenticatedRequest, @Res() reply: FastifyReply): Promise<void> {
    const { size, lines, files } = unwrapOrThrow(await this.queryBus.execute(new GetEvidenceQuery(query)))
    const room = query.roomId === undefined ? '' : `_room-${query.roomId.replaceAll(/[^\w-]/g, '-')}`
    const headers = {
      ...attachmentHeaders(
        `${nameAfterSelection(`evidence-${size}${room}${query.life === undefined ? '' : `_broadcast-${query.life}`}`, query)}.zip`,
      ),
      'Content-Type': 'application/zip',
    }
    await this.downloadSender.send(request, reply, lines, headers, (chunks) => writeEvidenceZip(files, chunks))
  }
}
