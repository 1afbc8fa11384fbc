import { ApiSchema } from '@nestjs/swagger'
import { Matches, NotEquals } from 'class-validator'
import { nowCursor } from '#feed'
import { RequiredString } from '../../common/dto/body-fields.js'
import { maxCursorLength } from '../resolve-cursor.js'

/** Identifies the event to acknowledge or skip. */
@ApiSchema({ name: 'AckBody' })
export class EventCursorDto {
  @RequiredString(maxCursorLength, 'The `cursor` of a page or event that the consumer has received.')
  @Matches(/^[\w-]*$/, { message: 'cursor must be a cursor that the consumer has received' })
  @NotEquals(nowCursor, {
    message: 'cursor must identify an event. The value now is not allowed, because the latest events may not have been delivered',
  })
  cursor: string
}
