import { Injectable } from '@nestjs/common'
import { QueryBus } from '@nestjs/cqrs'
import type { FastifyReply } from 'fastify'
import type { AuthenticatedRequest } from '#platform'
import { unwrapOrThrow } from '../common/errors/refusals.js'
import { attachmentHeaders, DownloadSender } from '../common/streaming/download-sender.js'
import { nameCsvFile } from '../common/streaming/file-name.js'
import type { ListOperationsDto } from './dto/list-operations.dto.js'
import { ExportOperationsQuery } from './queries/export-operations.handler.js'
import { ListOperationsQuery } from './queries/list-operations.handler.js'

/** Responds with a page of operations or with their CSV file, for the three routes that list operations. */
@Injectable()
export class OperationListSender {
  constructor(
    private readonly queryBus: QueryBus,
    private readonly downloadSender: DownloadSender,
  ) {}

  async send(options: ListOperationsDto, request: AuthenticatedRequest, reply: FastifyReply): Promise<void> {
    if (options.format === 'csv') {
      const lines = unwrapOrThrow(await this.queryBus.execute(new ExportOperationsQuery(options)))
      return this.downloadSender.send(request, reply, lines, attachmentHeaders(nameCsvFile('operations', options)))
    }
    void reply.send(unwrapOrThrow(await this.queryBus.execute(new ListOperationsQuery(options))))
  }
}
