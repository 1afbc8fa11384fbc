import { ApiSchema } from '@nestjs/swagger'
import { RequiredString } from '../../common/dto/body-fields.js'

/** The maximum cursor length in characters. It leaves enough space for the longest room ID, which a cursor contains in escaped form. */
const maxCallbackCursorLength = 1_000

@ApiSchema({ name: 'SkipBody' })
export class SkipCallbackDto {
  @RequiredString(
    maxCallbackCursorLength,
    'The callback to skip, from the `next` field of `GET /v1/forwards`. Use `now` to skip all pending callbacks.',
  )
  callback: string
}
