import { applyDecorators } from '@nestjs/common'
import { ApiSchema } from '@nestjs/swagger'
import { NotBlank, RequiredString } from '../../common/dto/body-fields.js'
import { OptionalTime, RequiredTime } from '../../common/dto/query-fields.js'

const RequiredReason = (): PropertyDecorator =>
  applyDecorators(RequiredString(500, 'What happened. It is stored in the access log.'), NotBlank())

@ApiSchema({ name: 'DeclareCoverageGapBody' })
export class DeclareGapDto {
  @RequiredTime('The start of the outage, inclusive.')
  from: string

  @RequiredTime('The end of the outage, exclusive. It must not be in the future.')
  to: string

  @RequiredReason()
  reason: string
}

@ApiSchema({ name: 'ResolveCoverageGapsBody' })
export class ResolveGapsDto {
  @RequiredTime('The start of the period. A gap that begins earlier is not resolved.')
  from: string

  @RequiredTime('The end of the period. A gap that ends later, or continues, is not resolved.')
  to: string

  @RequiredReason()
  reason: string
}

export class DeclareGoneDto {
  @RequiredReason()
  reason: string

  @OptionalTime('When the instance stopped accepting callbacks, between its last report and now. Default: now.')
  goneAt?: string
}
