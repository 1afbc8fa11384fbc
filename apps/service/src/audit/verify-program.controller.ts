import { Controller, Get, Header, Res } from '@nestjs/common'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply } from 'fastify'
import { readVerifyPage, readVerifyProgram } from '#audit/export'
import { Public } from '#platform'

/** The offline verifiers of exports. */
@ApiTags('audit')
@Public()
@Controller()
export class VerifyProgramController {
  private readonly program = readVerifyProgram()
  private readonly page = readVerifyPage()

  @Get('verify.mjs')
  @Header('Content-Type', 'text/javascript; charset=utf-8')
  @ApiOperation({ summary: 'The program that verifies an export: one file that needs nothing but Node 20 or later' })
  getVerifyProgram(): string {
    return this.program.text
  }

  @Get('verify.html')
  @ApiOperation({ summary: 'The page that verifies an export: one file that opens from the disk in any browser, without a network' })
  async getVerifyPage(@Res() reply: FastifyReply): Promise<void> {
    const { text, policy } = this.page
    await reply.headers({ 'Content-Type': 'text/html; charset=utf-8', 'Content-Security-Policy': policy }).send(text)
  }
}
