import { Body, Controller, Get, HttpCode, Post } from '@nestjs/common'
import { CommandBus, CommandHandler, type ICommandHandler } from '@nestjs/cqrs'
import { ApiOperation, ApiProperty, ApiTags } from '@nestjs/swagger'
import { IsIn } from 'class-validator'
import { type DriftDecision, driftDecisions, type DriftState } from '#ledger'
import { CurrentRequester, type Requester, RequireScopes } from '#platform'
import { OptionalTime } from '../http/fields.js'
import { CommandWith } from '../http/messages.js'
import { Operations, Rooms } from '../parts.js'
import { orProblem, type Refused } from '../http/refusals.js'

export interface DriftReport extends DriftState {
  /** How many rooms of `hold` are not recorded as gone: after `accept` the number falls. `null`: there never was a hold. */
  readonly remaining: number | null
}

const reportDrift = async ({ driftHold }: Operations, { directory }: Rooms): Promise<DriftReport> => {
  const drift = await driftHold.read()
  return { ...drift, remaining: drift.hold && directory.countActive(drift.hold.roomIds) }
}

class DriftBody {
  @ApiProperty({
    enum: driftDecisions,
    description:
      '`accept`: the rooms in `hold` are gone. Each is looked at again and recorded where it still is missing; no other room is. `discard`: they are not. The count begins again at 0.',
  })
  @IsIn([...driftDecisions])
  decision: DriftDecision

  @OptionalTime('`since` of the hold that is answered; default: the present one. Refused when other rooms are asked about by now.')
  since?: string
}
class DecideDrift extends CommandWith<DriftBody & { by: Requester }, DriftReport | Refused> {}

@CommandHandler(DecideDrift)
export class DecideDriftHandler implements ICommandHandler<DecideDrift> {
  constructor(
    private readonly operations: Operations,
    private readonly rooms: Rooms,
  ) {}

  async execute({ given: { decision, since, by } }: DecideDrift): Promise<DriftReport | Refused> {
    const decided = await this.operations.driftHold.decide(decision, by, since)
    const report = await reportDrift(this.operations, this.rooms)
    return decided ? report : { refused: 'drift-not-held', state: report.state, decision }
  }
}

/** The walk for drift is held until an administrator confirms that many rooms are gone. */
@ApiTags('operating')
@RequireScopes('admin')
@Controller('v1/drift')
export class DriftController {
  constructor(
    private readonly commands: CommandBus,
    private readonly operations: Operations,
    private readonly rooms: Rooms,
  ) {}

  @Get()
  @ApiOperation({
    summary: 'Whether the walk for drift is held because too many rooms are missing at the vendor',
    description:
      '`state`: running, held, or accepted (an administrator has accepted, and the rooms are being recorded). `hold`: what the latest hold was about, with all rooms that are missing (5,000 at the most). `decision`: what was said to it. `remaining`: how many of these rooms are not recorded as gone.',
  })
  getDrift(): Promise<DriftReport> {
    return reportDrift(this.operations, this.rooms)
  }

  @Post()
  @HttpCode(200)
  @ApiOperation({ summary: 'Say whether the rooms that are missing at the vendor are gone' })
  async decideDrift(@Body() answer: DriftBody, @CurrentRequester() by: Requester): Promise<DriftReport> {
    return orProblem(await this.commands.execute(new DecideDrift({ ...answer, by })))
  }
}
