import { ApiProperty, ApiSchema } from '@nestjs/swagger'
import { IsIn } from 'class-validator'
import { massDeletionDecisions, type MassDeletionDecision } from '#ledger'
import { OptionalTime } from '../../common/dto/query-fields.js'

@ApiSchema({ name: 'DriftBody' })
export class ResolveMassDeletionHoldDto {
  @ApiProperty({
    enum: massDeletionDecisions,
    description:
      '`accept` confirms that the rooms in `hold` are gone. Each one is checked again and recorded as destroyed if it is still missing. No other room is affected. `discard` says that they are not gone, and resets the count to 0.',
  })
  @IsIn([...massDeletionDecisions])
  decision: MassDeletionDecision

  @OptionalTime(
    'Identifies the hold by its `hold.since` value from `GET /v1/drift`. The request is rejected if that hold is no longer current. If omitted, the current hold is used.',
  )
  since?: string
}
