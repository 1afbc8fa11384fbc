import { Controller, Get, Inject, Query, Res } from '@nestjs/common'
import { QueryBus } from '@nestjs/cqrs'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import type { Page } from '#ledger'
import { RequireScopes } from '#platform'
import { InMemoryPageDto } from '../../common/dto/short-list.js'
import { unwrapOrThrow } from '../../common/errors/refusals.js'
import type { SigningKey } from '../../infrastructure/signing-key.js'
import { SIGNING_KEY } from '../../infrastructure/tokens.js'
import { GetPublicKeyDto } from './get-public-key.dto.js'
import { toPem } from './public-key-pem.js'
import { ListPublicKeysQuery, type PublicKeysItem } from './list-public-keys.handler.js'

@ApiTags('audit')
@RequireScopes('audit:read')
@Controller('v1/audit')
export class PublicKeysController {
  constructor(
    private readonly queryBus: QueryBus,
    @Inject(SIGNING_KEY) private readonly signingKey: SigningKey,
  ) {}

  @Get('public-key')
  @ApiOperation({ summary: 'Get the public key that verifies new checkpoints' })
  async getPublicKey(@Query() query: GetPublicKeyDto, @Res() reply: FastifyReply): Promise<void> {
    const { verifier } = this.signingKey
    if (query.format === 'vkey') {
      await reply.header('Content-Type', 'text/plain; charset=utf-8').send(`${verifier.vkey}\n`)
      return
    }
    await reply.header('Content-Type', 'application/x-pem-file').send(toPem(verifier))
  }

  @Get('public-keys')
  @ApiOperation({
    summary: 'List all keys that have signed checkpoints, oldest first',
    description: '`statement` is a note in which the previous key vouches for this key. It is null for the first key.',
  })
  async listPublicKeys(@Query() query: InMemoryPageDto): Promise<Page<PublicKeysItem>> {
    return unwrapOrThrow(await this.queryBus.execute(new ListPublicKeysQuery(query)))
  }
}
