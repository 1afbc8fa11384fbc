import { ApiSchema } from '@nestjs/swagger'
import { type AnomalyKind, anomalyKinds } from '#room'
import { OptionalEnumArray, RequiredIdArray } from '../../common/dto/body-fields.js'
import { ReviewNoteField } from './review-anomaly.dto.js'

@ApiSchema({ name: 'ReviewsBody' })
export class ReviewAnomaliesDto {
  @ReviewNoteField()
  note!: string

  @RequiredIdArray('The anomalies to review. To identify an anomaly, use the last ID in its `eventIds` array.')
  eventIds!: string[]

  @OptionalEnumArray(anomalyKinds, 'The kinds of anomaly to review, if an event has more than one. Default: all of them.')
  kinds?: AnomalyKind[]
}
