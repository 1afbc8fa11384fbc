import { OptionalTimeOrDate, QueryTimeZone } from './query-fields.js'

export class PeriodDto {
  @OptionalTimeOrDate('The start of the period, inclusive.')
  from?: string

  @OptionalTimeOrDate('The end of the period, exclusive.')
  to?: string

  @QueryTimeZone('The time zone of a date in `from` or `to`')
  zone?: string
}
