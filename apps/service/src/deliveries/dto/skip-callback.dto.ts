import { ApiSchema } from '@nestjs/swagger'
import { RequiredString } from '../../common/dto/body-fields.js'

/** The maximum cursor length in characters. It allows for the longest room ID, even when escaped. */
const maxCallbackCursorLength = 1_000

@ApiSchema({ name: 'SkipBody' })
export class SkipCallbackDto {
  @RequiredString(maxCallbackCursorLength, 'The callback to skip, as shown in `next`. Use `now` to skip all pending callbacks.')
  callback: string
}
