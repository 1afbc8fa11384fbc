import { RequiredString } from '../../common/dto/body-fields.js'
import { QueryTimeZone } from '../../common/dto/query-fields.js'
import { AsOfDto } from '../../common/dto/read.dto.js'

/** The query parameters of the owner lookup and the owner report. */
export class OwnerLookupDto extends AsOfDto {
  @RequiredString(48, 'Room ID.')
  roomId!: string

  @QueryTimeZone('The time zone used to display times in the summary sentence and the report')
  zone?: string
}
