import { Body, Controller, Delete, Get, HttpCode, Post, Query } from '@nestjs/common'
import { CommandBus, CommandHandler, type ICommandHandler, type IQueryHandler, QueryBus, QueryHandler } from '@nestjs/cqrs'
import { ApiOperation, ApiTags, PickType } from '@nestjs/swagger'
import { decodeCursor, type Registration } from '#feed'
import { amend, type Attempt, newSecret, resumed, secretProblem, settingsOf, skip, validSecrets } from '#feed/deliveries'
import { isRefusal, type Page } from '#ledger'
import { CurrentRequester, type Requester, RequireOneScope } from '#platform'
import { roomStreamOf } from '#room'
import { AckBody, SeekBody } from '../feed/consumers.controller.js'
import { placeOf } from '../feed/events.controller.js'
import { NameOf } from '../feed/readers.js'
import { OptionalText, usualLimit } from '../http/fields.js'
import { CommandWith, QueryWith } from '../http/messages.js'
import { Deliveries } from '../parts.js'
import { orProblem, type Refused } from '../http/refusals.js'
import { ShortListQuery } from '../http/short-list.js'
import { attemptsOf, presentWebhook, type PresentedWebhook } from './webhook-view.js'

class ListWebhooks extends QueryWith<{ query: ShortListQuery; by: Requester }, Page<PresentedWebhook> | Refused> {}

@QueryHandler(ListWebhooks)
class ListWebhooksHandler implements IQueryHandler<ListWebhooks> {
  constructor(private readonly deliveries: Deliveries) {}

  async execute({ given: { query, by } }: ListWebhooks): Promise<Page<PresentedWebhook> | Refused> {
    const { registered } = this.deliveries
    const page = await registered.listOwn(query, by)
    if (isRefusal(page)) return page
    const items: PresentedWebhook[] = []
    for (const { name } of page.registrations) {
      const found = await registered.find(name)
      if (found) items.push(await presentWebhook(registered, found))
    }
    return { items, nextCursor: page.nextCursor }
  }
}

export class FindWebhook extends QueryWith<{ name: string; by: Requester }, PresentedWebhook | Refused> {}

@QueryHandler(FindWebhook)
class FindWebhookHandler implements IQueryHandler<FindWebhook> {
  constructor(private readonly deliveries: Deliveries) {}

  async execute({ given: { name, by } }: FindWebhook): Promise<PresentedWebhook | Refused> {
    const { registered } = this.deliveries
    const found = await registered.findOwn(name, by)
    return isRefusal(found) ? found : presentWebhook(registered, found)
  }
}

class ListAttempts extends QueryWith<{ name: string; limit: number; by: Requester }, readonly Attempt[] | Refused> {}

@QueryHandler(ListAttempts)
class ListAttemptsHandler implements IQueryHandler<ListAttempts> {
  constructor(private readonly deliveries: Deliveries) {}

  async execute({ given: { name, limit, by } }: ListAttempts): Promise<readonly Attempt[] | Refused> {
    const { registered } = this.deliveries
    const found = await registered.findOwn(name, by)
    return isRefusal(found) ? found : attemptsOf(registered, found.registration, limit)
  }
}

export class SecretBody {
  static readonly isOptional = true
  @OptionalText(100, 'As in `PUT`. Default: a new one.') secret?: string
}

type Change =
  | { readonly how: 'pause' | 'resume' | 'remove' }
  /** `skip`: the room counts as delivered up to the event of this cursor. */
  | { readonly how: 'seek' | 'skip'; readonly to: string }
class ChangeWebhook extends CommandWith<{ name: string; change: Change; by: Requester }, Refused | undefined> {}

@CommandHandler(ChangeWebhook)
class ChangeWebhookHandler implements ICommandHandler<ChangeWebhook> {
  constructor(private readonly deliveries: Deliveries) {}

  async execute({ given: { name, change, by } }: ChangeWebhook): Promise<Refused | undefined> {
    const { registered, webhooks } = this.deliveries
    const found = await registered.findOwn(name, by)
    if (isRefusal(found)) return found
    const now = new Date().toISOString()
    switch (change.how) {
      case 'remove':
        await registered.remove(name, { ...by })
        break
      case 'pause':
        await registered.change(name, { state: 'paused', why: null }, { ...by })
        break
      case 'resume':
        await amend(registered, name, (standing) => resumed(standing, now))
        await registered.change(name, { state: 'active', why: null }, { ...by })
        break
      case 'seek': {
        const to = await placeOf(this.deliveries.feed, change.to, 'to')
        if (isRefusal(to)) return to
        await registered.seek(name, to)
        break
      }
      case 'skip':
        return this.skip(found.registration, change.to)
    }
    await webhooks.changed()
    return undefined
  }

  private async skip(registration: Registration, cursor: string): Promise<Refused | undefined> {
    const { feed, registered } = this.deliveries
    const { name, types } = registration
    const { roomId } = settingsOf(registration)
    const place = await placeOf(feed, cursor, 'cursor')
    if (isRefusal(place)) return place
    const event = decodeCursor(cursor)
    if (!event) return { refused: 'bad-place', field: 'cursor', problem: 'unreadable' }
    if (roomId !== undefined && event.roomId !== roomId)
      return { refused: 'bad-field', field: 'cursor', message: `must be of an event of the room ${roomId}: the webhook has no others` }
    const skipped = { stream: roomStreamOf(event.roomId), revision: event.revision, position: place.position, cursor }
    const problem = await amend(registered, name, (standing) =>
      skip(standing, skipped, {
        locate: async (to) => {
          const located = await feed.locate(to)
          return located.ok ? located.place.position : undefined
        },
        after: (position) => feed.after({ position }, { types, roomId }),
        rest: () => feed.after(place, { types, roomId: event.roomId }),
        now: new Date().toISOString(),
      }),
    )
    return problem && { refused: 'not-skipped', field: 'cursor', problem }
  }
}

/** Milliseconds for which the previous secret stays valid. */
const day = 24 * 3_600_000
/** Valid secrets at a time. Each delivery has a signature for each of them. */
const maxSecrets = 5

class RenewSecret extends CommandWith<{ name: string; body: SecretBody; by: Requester }, { readonly secret: string } | Refused> {}

@CommandHandler(RenewSecret)
class RenewSecretHandler implements ICommandHandler<RenewSecret> {
  constructor(private readonly deliveries: Deliveries) {}

  async execute({ given: { name, body, by } }: RenewSecret): Promise<{ readonly secret: string } | Refused> {
    const { registered, webhooks } = this.deliveries
    const { secret = newSecret() } = body
    const weak = secretProblem(secret)
    if (weak) return { refused: 'bad-field', field: 'secret', message: weak }
    const found = await registered.findOwn(name, by)
    if (isRefusal(found)) return found
    const now = Date.now()
    const before = validSecrets(settingsOf(found.registration), now).map((one) => ({
      ...one,
      until: one.until ?? new Date(now + day).toISOString(),
    }))
    const secrets = [{ secret, until: null }, ...before].slice(0, maxSecrets)
    await registered.change(name, { secrets }, { ...by })
    await webhooks.changed()
    return { secret }
  }
}

class TestWebhook extends CommandWith<{ name: string; by: Requester }, Attempt | Refused> {}

@CommandHandler(TestWebhook)
class TestWebhookHandler implements ICommandHandler<TestWebhook> {
  constructor(private readonly deliveries: Deliveries) {}

  async execute({ given: { name, by } }: TestWebhook): Promise<Attempt | Refused> {
    const { registered, webhooks } = this.deliveries
    const found = await registered.findOwn(name, by)
    return isRefusal(found) ? found : webhooks.test(found.registration)
  }
}

export const webhookHandlers = [
  ListWebhooksHandler,
  FindWebhookHandler,
  ListAttemptsHandler,
  ChangeWebhookHandler,
  RenewSecretHandler,
  TestWebhookHandler,
]

class AttemptsQuery extends PickType(ShortListQuery, ['limit'] as const) {}

/** Addresses that events are sent to. Each webhook belongs to the credential that created it; administrators can manage all. */
@ApiTags('webhooks')
@RequireOneScope('events:read', 'admin')
@Controller('v1/webhooks')
export class WebhooksController {
  constructor(
    private readonly commands: CommandBus,
    private readonly queries: QueryBus,
  ) {}

  @Get()
  @ApiOperation({ summary: 'Webhooks of this credential, by name', description: 'With the scope `admin`: all webhooks.' })
  async listWebhooks(@Query() query: ShortListQuery, @CurrentRequester() by: Requester) {
    return orProblem(await this.queries.execute(new ListWebhooks({ query, by })))
  }

  @Get(':name')
  @ApiOperation({ summary: 'A webhook: its state, what waits for it, and its last answers' })
  async getWebhook(@NameOf('webhook') name: string, @CurrentRequester() by: Requester) {
    return orProblem(await this.queries.execute(new FindWebhook({ name, by })))
  }

  @Get(':name/attempts')
  @ApiOperation({ summary: 'The last attempts to deliver, newest first' })
  async listWebhookAttempts(
    @NameOf('webhook') name: string,
    @Query() { limit = usualLimit }: AttemptsQuery,
    @CurrentRequester() by: Requester,
  ) {
    return { items: orProblem(await this.queries.execute(new ListAttempts({ name, limit, by }))), nextCursor: null }
  }

  @Post(':name/pause')
  @HttpCode(200)
  @ApiOperation({ summary: 'Pause deliveries until it is resumed; no event is lost' })
  pauseWebhook(@NameOf('webhook') name: string, @CurrentRequester() by: Requester) {
    return this.change({ name, change: { how: 'pause' }, by })
  }

  @Post(':name/resume')
  @HttpCode(200)
  @ApiOperation({ summary: 'Resume a paused or failed webhook; what waits is tried at once' })
  resumeWebhook(@NameOf('webhook') name: string, @CurrentRequester() by: Requester) {
    return this.change({ name, change: { how: 'resume' }, by })
  }

  @Post(':name/seek')
  @HttpCode(200)
  @ApiOperation({ summary: 'Continue from another place, later or earlier' })
  seekWebhook(@NameOf('webhook') name: string, @Body() { to }: SeekBody, @CurrentRequester() by: Requester) {
    return this.change({ name, change: { how: 'seek', to }, by })
  }

  @Post(':name/skip')
  @HttpCode(200)
  @ApiOperation({ summary: 'Skip an event that is never taken, and all earlier ones of its room' })
  skipEvent(@NameOf('webhook') name: string, @Body() { cursor }: AckBody, @CurrentRequester() by: Requester) {
    return this.change({ name, change: { how: 'skip', to: cursor }, by })
  }

  @Post(':name/secret')
  @HttpCode(200)
  @ApiOperation({ summary: 'Create a new secret, shown only here; the old one stays valid for 24 hours' })
  async renewWebhookSecret(@NameOf('webhook') name: string, @Body() body: SecretBody, @CurrentRequester() by: Requester) {
    return orProblem(await this.commands.execute(new RenewSecret({ name, body, by })))
  }

  @Post(':name/test')
  @HttpCode(200)
  @ApiOperation({ summary: 'Send an event of the type `room-ledger.Test`, and show the result' })
  async testWebhook(@NameOf('webhook') name: string, @CurrentRequester() by: Requester) {
    return orProblem(await this.commands.execute(new TestWebhook({ name, by })))
  }

  @Delete(':name')
  @HttpCode(204)
  @ApiOperation({ summary: 'Delete a webhook', description: 'A new one of that name begins at its own `from`.' })
  async deleteWebhook(@NameOf('webhook') name: string, @CurrentRequester() by: Requester): Promise<void> {
    orProblem(await this.commands.execute(new ChangeWebhook({ name, change: { how: 'remove' }, by })))
  }

  private async change(given: ChangeWebhook['given']) {
    orProblem(await this.commands.execute(new ChangeWebhook(given)))
    return orProblem(await this.queries.execute(new FindWebhook(given)))
  }
}
