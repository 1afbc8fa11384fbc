import { ApiSchema, PickType } from '@nestjs/swagger'
import { SetWebhookDto } from './set-webhook.dto.js'

@ApiSchema({ name: 'MoveWebhookBody' })
export class MoveWebhookDto extends PickType(SetWebhookDto, ['url'] as const) {}
