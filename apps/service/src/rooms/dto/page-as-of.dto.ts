import { IntersectionType } from '@nestjs/swagger'
import { AsOfDto, PageDto } from '../../common/dto/read.dto.js'

export class PointInTimePageDto extends IntersectionType(PageDto, AsOfDto) {}
