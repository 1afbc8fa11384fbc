import { IntersectionType } from '@nestjs/swagger'
import { AsOfDto, MinPositionDto } from '../../common/dto/read.dto.js'

export class GetRoomDto extends IntersectionType(MinPositionDto, AsOfDto) {}
