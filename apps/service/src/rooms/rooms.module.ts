import { Module } from '@nestjs/common'
import { ReconciliationModule } from '../reconciliation/reconciliation.module.js'
import { AccountsController } from './accounts.controller.js'
import { AuditOperationsController } from './audit-operations.controller.js'
import { ChangeOwnerHandler } from './commands/change-owner.handler.js'
import { CreateRoomHandler } from './commands/create-room.handler.js'
import { DestroyRoomHandler } from './commands/destroy-room.handler.js'
import { UpdateRoomHandler } from './commands/update-room.handler.js'
import { OperationListSender } from './operation-list-sender.js'
import { OperationsController } from './operations.controller.js'
import { ExportOperationsHandler } from './queries/export-operations.handler.js'
import { GetOperationHandler } from './queries/get-operation.handler.js'
import { GetOwnerTrailHandler } from './queries/get-owner-trail.handler.js'
import { GetRoomHistoryHandler } from './queries/get-room-history.handler.js'
import { GetRoomHandler } from './queries/get-room.handler.js'
import { ListOperationsHandler } from './queries/list-operations.handler.js'
import { ListOwnershipsHandler } from './queries/list-ownerships.handler.js'
import { ListRoomsHandler } from './queries/list-rooms.handler.js'
import { SearchHandler } from './queries/search.handler.js'
import { RoomCommandsController } from './room-commands.controller.js'
import { RoomQueriesController } from './room-queries.controller.js'
import { operationRunnerProvider, pageCacheProvider } from './rooms.providers.js'
import { SearchController } from './search.controller.js'

const commandHandlers = [CreateRoomHandler, UpdateRoomHandler, ChangeOwnerHandler, DestroyRoomHandler]

const queryHandlers = [
  ListRoomsHandler,
  GetRoomHandler,
  GetRoomHistoryHandler,
  GetOwnerTrailHandler,
  ListOwnershipsHandler,
  ListOperationsHandler,
  ExportOperationsHandler,
  GetOperationHandler,
  SearchHandler,
]

/** Provides the room commands, which call the vendor's REST API, and the queries for rooms, room history, and owners. */
@Module({
  imports: [ReconciliationModule],
  controllers: [
    RoomCommandsController,
    RoomQueriesController,
    OperationsController,
    AuditOperationsController,
    AccountsController,
    SearchController,
  ],
  providers: [operationRunnerProvider, pageCacheProvider, OperationListSender, ...commandHandlers, ...queryHandlers],
  exports: [operationRunnerProvider],
})
export class RoomsModule {}
