import { ApiSchema } from '@nestjs/swagger'
import { Matches, NotEquals } from 'class-validator'
import { nowCursor } from '#feed'
import { RequiredString } from '../../common/dto/body-fields.js'
import { maxCursorLength } from '../resolve-cursor.js'

/** Names the event to acknowledge or skip. */
@ApiSchema({ name: 'AckBody' })
export class EventCursorDto {
  @RequiredString(maxCursorLength, 'The `cursor` of a page or event that the consumer has received.')
  @Matches(/^[\w-]*$/, { message: 'cursor must be one that the consumer was given' })
  @NotEquals(nowCursor, { message: 'cursor must name an event: what is there now may not have been given out' })
  cursor: string
}
