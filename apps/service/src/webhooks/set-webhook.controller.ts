import { Body, Controller, Put, Res } from '@nestjs/common'
import { CommandBus, CommandHandler, type ICommandHandler, QueryBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import type { Registration } from '#feed'
import { newSecret, secretProblem, settingsOf } from '#feed/deliveries'
import { isRefusal } from '#ledger'
import { CurrentRequester, type Requester, RequireScopes } from '#platform'
import { eventTypes } from '#room'
import { maxCursor, placeOf } from '../feed/events.controller.js'
import { NameOf } from '../feed/readers.js'
import { OptionalInteger, OptionalList, OptionalName, OptionalText, Text } from '../http/fields.js'
import { CommandWith } from '../http/messages.js'
import { Deliveries } from '../parts.js'
import { orProblem, type Refused } from '../http/refusals.js'
import { FindWebhook } from './webhooks.controller.js'

export class WebhookBody {
  @Text(2_000, 'Where events are sent: an https:// address.') url: string
  @OptionalList(eventTypes, 'Types of event. Default: all.') types?: string[]
  @OptionalName(48, 'Only events of this room') roomId?: string
  @Text(maxCursor, 'Where it begins: `start`, `now`, after the event of a cursor, or at a time.') from: string
  @OptionalInteger('Maximum events in one delivery, 1 to 500. Default: a single event, not in a list', { minimum: 1, maximum: 500 })
  batch?: number
  @OptionalText(100, 'Signs the deliveries: `whsec_` and 24 to 64 bytes in base64. Default: a new one. The answer shows it this once.')
  secret?: string
}

/** `secret`: of a new webhook. It is not shown again. */
type Set = { readonly isNew: boolean; readonly secret?: string }
class SetWebhook extends CommandWith<{ name: string; body: WebhookBody; by: Requester }, Set | Refused> {}

@CommandHandler(SetWebhook)
export class SetWebhookHandler implements ICommandHandler<SetWebhook> {
  constructor(private readonly deliveries: Deliveries) {}

  async execute({ given: { name, body, by } }: SetWebhook): Promise<Set | Refused> {
    const { feed, registered, addressProblem, webhooks } = this.deliveries
    const { url, roomId, batch, from, types, secret = newSecret() } = body
    // `https://[fe80::1%25eth0]` is not a valid URL either, but is a private address: `addressProblem` says so.
    if (!URL.canParse(url) && !/^https?:/i.test(url))
      return { refused: 'bad-field', field: 'url', message: 'must be an address such as https://example.com/events' }
    const wrong = addressProblem(url)
    if (wrong) return { refused: 'bad-address', message: wrong }
    const weak = secretProblem(secret)
    if (weak) return { refused: 'bad-field', field: 'secret', message: weak }
    const place = await placeOf(feed, from, 'from')
    if (isRefusal(place)) return place

    const target = { url, ...(roomId !== undefined && { roomId }), ...(batch !== undefined && { batch }) }
    const push = { secrets: [{ secret, until: null }], state: 'active' }
    const hasOtherSecret = (known: Registration) => body.secret !== undefined && settingsOf(known).secrets[0]?.secret !== secret
    const verdict = await registered.registerOwn({ name, from, cursor: place.cursor, types, target, push }, by, hasOtherSecret)
    if (isRefusal(verdict)) return verdict
    await webhooks.changed()
    return verdict === 'new' ? { isNew: true, secret } : { isNew: false }
  }
}

/** Apart from the other calls, which the scope `admin` allows too: only a client that may read events can have them sent. */
@ApiTags('webhooks')
@RequireScopes('events:read')
@Controller('v1/webhooks')
export class SetWebhookController {
  constructor(
    private readonly commands: CommandBus,
    private readonly queries: QueryBus,
  ) {}

  @Put(':name')
  @ApiOperation({
    summary: 'Create a webhook',
    description:
      '201 for a new one, with its `secret`, which is not shown again. 200 if it exists with the same settings: nothing changes. 409 if it exists with others. Events come as `application/cloudevents+json`, which `express.json()` skips.',
  })
  async setWebhook(
    @NameOf('webhook') name: string,
    @Body() body: WebhookBody,
    @CurrentRequester() by: Requester,
    @Res({ passthrough: true }) reply: FastifyReply,
  ) {
    const { isNew, secret } = orProblem(await this.commands.execute(new SetWebhook({ name, body, by })))
    if (isNew) void reply.status(201).header('Location', `/v1/webhooks/${name}`)
    return { ...orProblem(await this.queries.execute(new FindWebhook({ name, by }))), ...(secret !== undefined && { secret }) }
  }
}
