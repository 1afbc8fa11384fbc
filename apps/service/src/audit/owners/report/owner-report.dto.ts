import { QueryInteger } from '../../../common/dto/query-fields.js'
import { OwnerLookupDto } from '../owner-lookup.dto.js'

export class OwnerReportDto extends OwnerLookupDto {
  @QueryInteger(
    1,
    Number.MAX_SAFE_INTEGER,
    'Only this broadcast, with its totals and its time on air. Without `at`, the report is for its end.',
  )
  life?: number
}
