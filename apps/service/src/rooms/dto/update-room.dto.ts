import { ApiSchema, IntersectionType } from '@nestjs/swagger'
import { ReasonDto } from './reason.dto.js'
import { RoomInfoDto } from './room-info.dto.js'

@ApiSchema({ name: 'UpdateRoomBody' })
export class UpdateRoomDto extends IntersectionType(RoomInfoDto, ReasonDto) {}
