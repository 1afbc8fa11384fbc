import { Controller, Get, Header, Res } from '@nestjs/common'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import { readVerifierPage, readVerifierScript } from '#audit/export'
import { Public } from '#platform'

/** Serves the tools that verify an export offline. */
@ApiTags('audit')
@Public()
@Controller()
export class VerifierController {
  private readonly program = readVerifierScript()
  private readonly page = readVerifierPage()

  @Get('verify.mjs')
  @Header('Content-Type', 'text/javascript; charset=utf-8')
  @ApiOperation({ summary: 'Download the program that verifies exports', description: 'A single file that needs only Node 20 or later.' })
  getVerifyProgram(): string {
    return this.program.text
  }

  @Get('verify.html')
  @ApiOperation({
    summary: 'Download the page that verifies exports',
    description: 'A standalone HTML file that works offline in any browser.',
  })
  async getVerifyPage(@Res() reply: FastifyReply): Promise<void> {
    const { text, policy } = this.page
    await reply.headers({ 'Content-Type': 'text/html; charset=utf-8', 'Content-Security-Policy': policy }).send(text)
  }
}
