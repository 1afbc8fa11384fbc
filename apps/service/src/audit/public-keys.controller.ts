import { Controller, Get, Query, Res } from '@nestjs/common'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import { RequireScopes } from '#platform'
import { readAdoptedKeys, type Verifier } from '#audit'
import { OptionalChoice } from '../http/fields.js'
import { Audit } from '../parts.js'
import { orProblem } from '../http/refusals.js'
import { pageOf, ShortListQuery } from '../http/short-list.js'

class PublicKeyQuery {
  @OptionalChoice(['pem', 'vkey'], 'Default pem; vkey: the verifier string of C2SP signed notes.') format?: 'pem' | 'vkey'
}

@ApiTags('audit')
@RequireScopes('audit:read')
@Controller('v1/audit')
export class PublicKeysController {
  constructor(private readonly audit: Audit) {}

  @Get('public-key')
  @ApiOperation({ summary: 'The public key of the one that signs' })
  async getPublicKey(@Query() { format = 'pem' }: PublicKeyQuery, @Res() reply: FastifyReply): Promise<void> {
    const { verifier } = this.audit.signing
    if (format === 'vkey') await reply.header('Content-Type', 'text/plain; charset=utf-8').send(`${verifier.vkey}\n`)
    else await reply.header('Content-Type', 'application/x-pem-file').send(pemOf(verifier))
  }

  @Get('public-keys')
  @ApiOperation({
    summary: 'All keys that have signed, the first one first',
    description: '`statement`: a note by the key before that vouches for this one; null for the first.',
  })
  async listPublicKeys(@Query() query: ShortListQuery) {
    const keys = await readAdoptedKeys(this.audit.store)
    const items = keys.map(({ verifier, statement, adoptedAt }, index) => ({
      keyId: verifier.keyId,
      vkey: verifier.vkey,
      pem: pemOf(verifier),
      adoptedAt,
      current: index === keys.length - 1,
      statement,
    }))
    return orProblem(pageOf(items, query))
  }
}

const pemOf = ({ publicKey }: Verifier): string => publicKey.export({ type: 'spki', format: 'pem' }).toString()
