import { PickType } from '@nestjs/swagger'
import { InMemoryPageDto } from '../../common/dto/short-list.js'

export class ListAttemptsDto extends PickType(InMemoryPageDto, ['limit'] as const) {}
