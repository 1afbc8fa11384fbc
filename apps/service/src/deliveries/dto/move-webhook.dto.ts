import { ApiSchema, PickType } from '@nestjs/swagger'
import { OptionalHeaders } from './headers-field.js'
import { SetWebhookDto } from './set-webhook.dto.js'

@ApiSchema({ name: 'MoveWebhookBody' })
export class MoveWebhookDto extends PickType(SetWebhookDto, ['url'] as const) {
  @OptionalHeaders(
    'The headers that replace all current ones. They are required if the webhook has headers and moves to another origin, and may be `{}`.',
  )
  headers?: Record<string, string>
}
