import { Body, Controller, Delete, Patch, Post, Put, Query, Res } from '@nestjs/common'
import { CommandBus } from '@nestjs/cqrs'
import { ApiHeader, ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import { RequireScopes } from '#platform'
import type { Operation } from '#room'
import { unwrapOrThrow, type ApiErrorResult } from '../common/errors/refusals.js'
import { RoomIdParam } from '../common/path-parameter.js'
import { getPreferenceAppliedHeader, CurrentCommandContext, type CommandContext } from './command-context.js'
import { ChangeOwnerCommand } from './commands/change-owner.handler.js'
import { CreateRoomCommand } from './commands/create-room.handler.js'
import { DestroyRoomCommand } from './commands/destroy-room.handler.js'
import { UpdateRoomCommand } from './commands/update-room.handler.js'
import { ChangeOwnerDto } from './dto/change-owner.dto.js'
import { CreateRoomDto } from './dto/create-room.dto.js'
import { DestroyRoomDto } from './dto/destroy-room.dto.js'
import { LifeDto } from './dto/life.dto.js'
import { UpdateRoomDto } from './dto/update-room.dto.js'
import { presentOperation, rejectedOperationProblem, type PresentedOperation } from './operation.presenter.js'

/** Creates, updates, transfers, and destroys rooms. Each endpoint calls the vendor and returns an operation that tracks the request. */
@ApiTags('commands')
@ApiHeader({
  name: 'Idempotency-Key',
  required: false,
  description:
    'Repeating a request with the same key, body, and `On-Behalf-Of` header returns the original operation. A key has no time limit. After a 429, the same key sends the command again for up to an hour, unless the room or a later request has overtaken it (409). If retention or a restore has removed the operation, the response is 409 and the command is not sent again.',
})
@ApiHeader({
  name: 'If-Match',
  required: false,
  description:
    'One or more room ETags. The command runs only if one of them matches the room, which a check that only learned unknown values has not changed, and no other requester has an open operation on the same value that the tag does not reflect. `*` matches any known room.',
})
@ApiHeader({
  name: 'Prefer',
  required: false,
  description:
    '`wait=N` delays the response for up to N seconds (30 at most), until a callback confirms the operation. `Preference-Applied` lists the honored preferences. Others are ignored.',
})
@RequireScopes('rooms:command')
@Controller('v1/rooms')
export class RoomCommandsController {
  constructor(private readonly commandBus: CommandBus) {}

  @Post()
  @ApiOperation({ summary: 'Create a room' })
  async createRoom(
    @Body() { roomId, reason, ...settings }: CreateRoomDto,
    @CurrentCommandContext() context: CommandContext,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<PresentedOperation> {
    const result = await this.commandBus.execute(new CreateRoomCommand(roomId, settings, reason, context))
    return respondWithOperation(reply, result)
  }

  @Patch(':roomId')
  @ApiOperation({ summary: 'Update a room' })
  async updateRoom(
    @RoomIdParam() roomId: string,
    @Body() { reason, ...info }: UpdateRoomDto,
    @Query() { life }: LifeDto,
    @CurrentCommandContext() context: CommandContext,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<PresentedOperation> {
    const result = await this.commandBus.execute(new UpdateRoomCommand(roomId, info, reason, { ...context, life }))
    return respondWithOperation(reply, result)
  }

  @Put(':roomId/owner')
  @ApiOperation({ summary: "Change a room's owner" })
  async changeOwner(
    @RoomIdParam() roomId: string,
    @Body() { newOwner, reason }: ChangeOwnerDto,
    @Query() { life }: LifeDto,
    @CurrentCommandContext() context: CommandContext,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<PresentedOperation> {
    const result = await this.commandBus.execute(new ChangeOwnerCommand(roomId, newOwner, reason, { ...context, life }))
    return respondWithOperation(reply, result)
  }

  @Delete(':roomId')
  @ApiOperation({ summary: 'Destroy a room' })
  async destroyRoom(
    @RoomIdParam() roomId: string,
    @Query() { reason, life }: DestroyRoomDto,
    @CurrentCommandContext() context: CommandContext,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<PresentedOperation> {
    const result = await this.commandBus.execute(new DestroyRoomCommand(roomId, reason, { ...context, life }))
    return respondWithOperation(reply, result)
  }
}

/**
 * Sets the status and headers for an operation: 200 if it is confirmed, or 202 if it is still pending.
 * @throws Problem if the service or the vendor rejected the command.
 */
const respondWithOperation = (reply: FastifyReply, result: Operation | ApiErrorResult): PresentedOperation => {
  const operation: Operation = unwrapOrThrow(result)
  if (operation.status === 'rejected') {
    throw rejectedOperationProblem(operation, 'idempotency-key' in reply.request.headers)
  }
  const body = presentOperation(operation)
  const status = operation.status === 'confirmed' ? 200 : 202
  const preferences = getPreferenceAppliedHeader(reply.request.headers, status)
  if (preferences !== undefined) {
    void reply.header('Preference-Applied', preferences)
  }
  void reply.status(status).header('Location', `/v1/operations/${operation.operationId}`).header('Ledger-Position', body.position)
  return body
}
