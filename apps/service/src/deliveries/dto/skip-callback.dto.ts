import { ApiSchema } from '@nestjs/swagger'
import { RequiredString } from '../../common/dto/body-fields.js'

/** The maximum cursor length in characters. A cursor contains an escaped room ID, so the limit leaves space for the longest one. */
const maxCallbackCursorLength = 1_000

@ApiSchema({ name: 'SkipBody' })
export class SkipCallbackDto {
  @RequiredString(
    maxCallbackCursorLength,
    'The callback to skip, from the `next` field of `GET /v1/forwards`. Use `now` to skip all pending callbacks.',
  )
  callback: string
}
