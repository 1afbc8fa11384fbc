import { IntersectionType } from '@nestjs/swagger'
import { AsOfDto, PageDto } from '../../common/dto/read.dto.js'

export class PageAsOfDto extends IntersectionType(PageDto, AsOfDto) {}
