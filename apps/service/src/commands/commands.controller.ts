import { Body, Controller, Delete, Module, Patch, Post, Put, Query, Res } from '@nestjs/common'
import { CommandBus, CommandHandler, type ICommandHandler } from '@nestjs/cqrs'
import { ApiHeader, ApiOperation, ApiPropertyOptional, ApiTags, IntersectionType, OmitType } from '@nestjs/swagger'
import { ArrayMaxSize, IsArray, IsInt, IsString, Max, MaxLength, Min } from 'class-validator'
import type { FastifyReply } from 'fastify'
import type { Refusal } from '#ledger'
import { Optional, Problem, RequireScopes } from '#platform'
import { acceptedButNotDone, type Operation } from '#room'
import { integers, Name, OptionalBytes, OptionalChoice, OptionalFlag, OptionalInteger, OptionalName } from '../http/fields.js'
import { CommandWith } from '../http/messages.js'
import { Operations } from '../parts.js'
import { orProblem, type Refused } from '../http/refusals.js'
import { RoomId } from '../http/path-parameter.js'
import { type PresentedOperation, presentOperation } from '../rooms/present.js'
import { vendorProblem } from '../http/vendor-problem.js'
import { appliedPreferences, type Asked, AskedBy } from './asked.js'

class Reasoned {
  @ApiPropertyOptional({ type: String, maxLength: 500, description: 'Why; kept for the audit. At most 500 characters.' })
  @Optional()
  @IsString()
  @MaxLength(500)
  reason?: string
}

/** The attributes of a room that a command can set, within the vendor's limits. */
class RoomInfoFields {
  @OptionalBytes(100, 'Name of the room') roomName?: string
  @OptionalInteger('How many members fit in', { ...integers, minimum: 1 }) maxMemberCount?: number
  @OptionalFlag('Silences all but the owner and the admins') isMessageDisabled?: boolean
  @OptionalBytes(200, 'Address of the cover picture') coverUrl?: string

  @ApiPropertyOptional({ type: 'array', items: { type: 'integer', ...integers }, maxItems: 3, description: 'Tags: at most 3 integers.' })
  @Optional()
  @IsArray()
  @ArrayMaxSize(3)
  @IsInt({ each: true })
  @Min(integers.minimum, { each: true })
  @Max(integers.maximum, { each: true })
  category?: number[]

  @OptionalInteger('A status of your own') activityStatus?: number
  @OptionalFlag('Listed for everybody') isPublicVisible?: boolean
  @OptionalChoice(['FreeToTake', 'ApplyToTake'], 'How a seat is taken') takeSeatMode?: 'FreeToTake' | 'ApplyToTake'
  @OptionalBytes(100, 'Notice to the audience') notice?: string
}

/**
 * Answers a command with its operation: 200 when confirmed, 202 while it is open.
 * @throws Problem where it was refused, here or by the vendor; the latter carries the operation id
 */
const answerWith = (reply: FastifyReply, answer: Operation | Refused): PresentedOperation => {
  const operation: Operation = orProblem(answer)
  if (operation.status === 'rejected') throw rejected(operation)
  const body = presentOperation(operation)
  const status = operation.status === 'confirmed' ? 200 : 202
  const applied = appliedPreferences(reply.request.headers, status)
  if (applied !== undefined) void reply.header('Preference-Applied', applied)
  void reply.status(status).header('Location', `/v1/operations/${operation.operationId}`).header('Ledger-Position', body.position)
  return body
}

const rejected = ({ operationId, vendor, cause }: Operation): Problem => {
  const headers = { Location: `/v1/operations/${operationId}` }
  if (cause === acceptedButNotDone) {
    const { statistics: _, ...answer } = vendor ?? {}
    return new Problem({
      type: 'accepted-but-not-done',
      detail: 'The vendor said OK, but its room is not as requested. Look at the room before you ask again.',
      vendor: answer,
      operationId,
      headers,
    })
  }
  // The cause is the ledger's own finding, whatever the vendor had said before: its code was no refusal then.
  if (cause === null && vendor?.errorCode !== undefined) return vendorProblem(vendor, { operationId, headers })
  return new Problem({
    type: 'not-as-requested',
    detail: 'The vendor gave no clear answer, and its room is not as requested. Nothing was done; ask again if it is still wanted.',
    operationId,
    ...(vendor?.errorCode !== undefined && { vendor }),
    headers,
  })
}

class NewRoomFields {
  @Name(48, 'Room id') roomId: string
  @Name(64, "The vendor's seat template, e.g. VideoDynamicGrid9Seats") seatTemplate: string
  @OptionalName(32, 'Owner account; default: the admin account') owner?: string

  @OptionalInteger('Number of seats for the AudioSalon and Karaoke templates. A video template may override it.', {
    ...integers,
    minimum: 1,
  })
  maxSeatCount?: number

  @OptionalFlag(
    "Enables stream mixing for large audiences. Defaults to true, as in the vendor's own tools, which makes the room eligible for the vendor's automatic recording. The vendor bills for recording.",
  )
  isUnlimitedRoomEnabled?: boolean

  @OptionalFlag(
    "Whether the vendor records the room. Takes effect only if isUnlimitedRoomEnabled is true. If omitted, the recording setting in the vendor's console applies.",
  )
  isCloudRecordEnabled?: boolean
}
/** The vendor's create knows no notice. */
export class CreateRoomBody extends IntersectionType(NewRoomFields, OmitType(RoomInfoFields, ['notice'] as const), Reasoned) {}
export class CreateRoom extends CommandWith<{ body: CreateRoomBody; asked: Asked }, Operation | Refusal> {}

@CommandHandler(CreateRoom)
class CreateRoomHandler implements ICommandHandler<CreateRoom> {
  constructor(private readonly operations: Operations) {}

  execute({ given: { body, asked } }: CreateRoom) {
    const { roomId, reason, ...parameters } = body
    const { seatTemplate, owner, ...info } = parameters
    const call = { api: 'createRoom', request: { roomId, seatTemplate, ...(owner !== undefined && { owner }), info } } as const
    return this.operations.run({ ...asked, kind: 'create-room', roomId, reason, parameters, call })
  }
}

export class UpdateRoomBody extends IntersectionType(RoomInfoFields, Reasoned) {}
class UpdateRoom extends CommandWith<{ roomId: string; body: UpdateRoomBody; asked: Asked }, Operation | Refused> {}

@CommandHandler(UpdateRoom)
class UpdateRoomHandler implements ICommandHandler<UpdateRoom> {
  constructor(private readonly operations: Operations) {}

  async execute({ given: { roomId, body, asked } }: UpdateRoom): Promise<Operation | Refused> {
    const { reason, ...info } = body
    if (Object.keys(info).length === 0) return { refused: 'nothing-to-change' }
    const call = { api: 'updateRoomInfo', request: { roomId, info } } as const
    return this.operations.run({ ...asked, kind: 'update-room', roomId, reason, parameters: info, call })
  }
}

export class ChangeOwnerBody extends Reasoned {
  @Name(32, 'Account of the new owner') newOwner: string
}
export class ChangeOwner extends CommandWith<{ roomId: string; body: ChangeOwnerBody; asked: Asked }, Operation | Refusal> {}

@CommandHandler(ChangeOwner)
class ChangeOwnerHandler implements ICommandHandler<ChangeOwner> {
  constructor(private readonly operations: Operations) {}

  execute({ given: { roomId, body, asked } }: ChangeOwner) {
    const { newOwner, reason } = body
    const call = { api: 'changeRoomOwner', request: { roomId, newOwner } } as const
    return this.operations.run({ ...asked, kind: 'change-owner', roomId, reason, parameters: { newOwner }, call })
  }
}

class DestroyRoomQuery extends Reasoned {
  /** The reason is recorded as sent, and is part of the request that an Idempotency-Key identifies. */
  static readonly keepsBlankValues = true
}
export class DestroyRoom extends CommandWith<{ roomId: string; query: DestroyRoomQuery; asked: Asked }, Operation | Refusal> {}

@CommandHandler(DestroyRoom)
class DestroyRoomHandler implements ICommandHandler<DestroyRoom> {
  constructor(private readonly operations: Operations) {}

  execute({ given: { roomId, query, asked } }: DestroyRoom) {
    const call = { api: 'destroyRoom', request: { roomId } } as const
    return this.operations.run({ ...asked, kind: 'destroy-room', roomId, reason: query.reason, parameters: {}, call })
  }
}

/** Commands: each becomes an operation, is sent to the vendor, and answers with that operation. */
@ApiTags('commands')
@ApiHeader({ name: 'Idempotency-Key', required: false, description: 'Same key, body and On-Behalf-Of: the same operation, for good.' })
@ApiHeader({
  name: 'If-Match',
  required: false,
  description: "The room's ETag, or several: only if its newest fact still is that one. * = any known room.",
})
@ApiHeader({
  name: 'Prefer',
  required: false,
  description:
    'wait=N holds the answer back up to N seconds, 30 at the most, until the callback came. `Preference-Applied` names what was honoured; the rest is ignored.',
})
@RequireScopes('rooms:command')
@Controller('v1/rooms')
export class CommandsController {
  constructor(private readonly commands: CommandBus) {}

  @Post()
  @ApiOperation({ summary: 'Open a room' })
  async createRoom(@Body() body: CreateRoomBody, @AskedBy() asked: Asked, @Res({ passthrough: true }) reply: FastifyReply) {
    return answerWith(reply, await this.commands.execute(new CreateRoom({ body, asked })))
  }

  @Patch(':roomId')
  @ApiOperation({ summary: 'Change attributes of a room' })
  async updateRoom(
    @RoomId() roomId: string,
    @Body() body: UpdateRoomBody,
    @AskedBy() asked: Asked,
    @Res({ passthrough: true }) reply: FastifyReply,
  ) {
    return answerWith(reply, await this.commands.execute(new UpdateRoom({ roomId, body, asked })))
  }

  @Put(':roomId/owner')
  @ApiOperation({ summary: 'Give a room to another account' })
  async changeOwner(
    @RoomId() roomId: string,
    @Body() body: ChangeOwnerBody,
    @AskedBy() asked: Asked,
    @Res({ passthrough: true }) reply: FastifyReply,
  ) {
    return answerWith(reply, await this.commands.execute(new ChangeOwner({ roomId, body, asked })))
  }

  @Delete(':roomId')
  @ApiOperation({ summary: 'Dissolve a room' })
  async destroyRoom(
    @RoomId() roomId: string,
    @Query() query: DestroyRoomQuery,
    @AskedBy() asked: Asked,
    @Res({ passthrough: true }) reply: FastifyReply,
  ) {
    return answerWith(reply, await this.commands.execute(new DestroyRoom({ roomId, query, asked })))
  }
}

@Module({ controllers: [CommandsController], providers: [CreateRoomHandler, UpdateRoomHandler, ChangeOwnerHandler, DestroyRoomHandler] })
export class CommandsModule {}
