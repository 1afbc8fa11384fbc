import { ApiSchema } from '@nestjs/swagger'
import { RequiredHeaders } from './headers-field.js'

@ApiSchema({ name: 'WebhookHeadersBody' })
export class ReplaceHeadersDto {
  @RequiredHeaders('The headers that replace all current ones. `{}` removes them.')
  headers: Record<string, string>
}
