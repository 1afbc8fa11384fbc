import { ApiSchema } from '@nestjs/swagger'
import { RequiredFeedPosition } from './feed-position.js'

@ApiSchema({ name: 'SeekBody' })
export class SeekDto {
  @RequiredFeedPosition('`start`, `now`, a cursor, or a time. A time selects the events recorded at or after it.')
  to: string
}
