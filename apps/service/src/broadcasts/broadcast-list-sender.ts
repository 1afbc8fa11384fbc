import { Injectable } from '@nestjs/common'
import { QueryBus } from '@nestjs/cqrs'
import type { FastifyReply } from 'fastify'
import { Coverage } from '#ledger/coverage'
import type { AuthenticatedRequest } from '#platform'
import { selectNotableGaps, type GapSpan } from '#room'
import { unwrapOrThrow } from '../common/errors/refusals.js'
import { attachmentHeaders, DownloadSender } from '../common/streaming/download-sender.js'
import { nameCsvFile } from '../common/streaming/file-name.js'
import type { ListBroadcastsDto } from './dto/list-broadcasts.dto.js'
import { ExportBroadcastsQuery } from './queries/export-broadcasts.handler.js'
import { ListBroadcastsQuery } from './queries/list-broadcasts.handler.js'

/** Sends the list of broadcasts as JSON or CSV, for dashboards and for auditors. */
@Injectable()
export class BroadcastListSender {
  constructor(
    private readonly queryBus: QueryBus,
    private readonly downloads: DownloadSender,
    private readonly coverage: Coverage,
  ) {}

  async send({ format, bom, ids, ...selection }: ListBroadcastsDto, request: AuthenticatedRequest, reply: FastifyReply): Promise<void> {
    const options = { ...selection, gaps: this.listNotableGaps() }
    if (format === 'csv') {
      const lines = unwrapOrThrow(await this.queryBus.execute(new ExportBroadcastsQuery(options, { bom, ids })))
      const { owner, zone, takedown, endedFrom, endedTo, from = endedFrom, to = endedTo } = selection
      const fileName = nameCsvFile(takedown ? 'takedowns' : 'broadcasts', { owner, from, to, zone })
      return this.downloads.send(request, reply, lines, attachmentHeaders(fileName))
    }
    void reply.send(unwrapOrThrow(await this.queryBus.execute(new ListBroadcastsQuery(options))))
  }

  /** A broadcast can extend beyond the requested range, so the gaps of all time count. */
  listNotableGaps(): readonly GapSpan[] {
    return selectNotableGaps(this.coverage.findGaps({ from: -Infinity, to: Infinity }))
  }
}
