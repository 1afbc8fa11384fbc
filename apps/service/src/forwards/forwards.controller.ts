import { Body, Controller, Get, HttpCode, Post } from '@nestjs/common'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import { RequireScopes } from '#platform'
import { Text } from '../http/fields.js'
import { Deliveries } from '../parts.js'
import { PathParameter } from '../http/path-parameter.js'
import { orProblem } from '../http/refusals.js'

/** Characters, enough for the longest room id, escaped or not. */
const maxCallback = 1_000

class SkipBody {
  @Text(maxCallback, 'The callback that is never taken, as `next` names it. `now`: all that wait.') callback: string
}

/** Backends that callbacks are forwarded to: those in LIVE_CALLBACK_FORWARD_URL. */
@ApiTags('operating')
@RequireScopes('admin')
@Controller('v1/forwards')
export class ForwardsController {
  constructor(private readonly deliveries: Deliveries) {}

  @Get()
  @ApiOperation({
    summary: 'Backends that callbacks are forwarded to, and what waits for each',
    description: 'Those in LIVE_CALLBACK_FORWARD_URL. Addresses are shown without their query.',
  })
  async listForwards() {
    return { items: await this.deliveries.forwarding.list() }
  }

  @Post(':name/skip')
  @HttpCode(200)
  @ApiOperation({ summary: 'Skip a callback that a backend never takes, and all earlier ones of its room' })
  async skipCallback(
    @PathParameter('name', 'Name of the backend, as it is listed.', () => undefined) name: string,
    @Body() { callback }: SkipBody,
  ) {
    const { forwarding } = this.deliveries
    const problem = await forwarding.skip(name, callback)
    if (problem === 'target') orProblem({ refused: 'unknown-forward', name })
    else if (problem === 'callback')
      orProblem({ refused: 'bad-field', field: 'callback', message: 'must be one that the ledger holds, or now' })
    else if (problem) orProblem({ refused: 'not-skipped', field: 'callback', problem })
    return { items: await forwarding.list() }
  }
}
