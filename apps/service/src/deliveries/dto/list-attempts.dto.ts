import { PickType } from '@nestjs/swagger'
import { ShortListDto } from '../../common/dto/short-list.js'

export class ListAttemptsDto extends PickType(ShortListDto, ['limit'] as const) {}
