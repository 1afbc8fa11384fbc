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
    'The `hold.since` value from `GET /v1/drift`. It identifies the list of missing rooms that you reviewed. The request is rejected if that list is no longer current. By default, the decision applies to the current list.',
  )
  since?: string
}
