import { Module } from '@nestjs/common'
import { AuditBroadcastsController } from './audit-broadcasts.controller.js'
import { BroadcastListSender } from './broadcast-list-sender.js'
import { BroadcastsController } from './broadcasts.controller.js'
import { ExportBroadcastsHandler } from './queries/export-broadcasts.handler.js'
import { GetBroadcastSeriesHandler } from './queries/get-broadcast-series.handler.js'
import { ListBroadcastsHandler } from './queries/list-broadcasts.handler.js'
import { SummarizeBroadcastsHandler } from './queries/summarize-broadcasts.handler.js'

/** Reports on broadcasts. A broadcast is the period from a room's creation to its destruction. */
@Module({
  controllers: [BroadcastsController, AuditBroadcastsController],
  providers: [BroadcastListSender, ListBroadcastsHandler, ExportBroadcastsHandler, SummarizeBroadcastsHandler, GetBroadcastSeriesHandler],
})
export class BroadcastsModule {}
