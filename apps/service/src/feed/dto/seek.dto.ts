import { ApiSchema } from '@nestjs/swagger'
import { RequiredString } from '../../common/dto/body-fields.js'
import { maxCursorLength } from '../resolve-cursor.js'

@ApiSchema({ name: 'SeekBody' })
export class SeekDto {
  @RequiredString(maxCursorLength, '`start`, `now`, a cursor, or a time. A time selects the events recorded at or after it.')
  to: string
}
