import { compileFunction } from 'node:vm'
import * as nest from '@nestjs/common'
import { NestFactory } from '@nestjs/core'
import { FastifyAdapter } from '@nestjs/platform-fastify'
import ts from 'typescript'
import { onTestFinished } from 'vitest'
import * as library from '../../../libs/live-engine/src/sdk/index.js'
import { readCodeBlock } from '../programs/documented-programs.js'

export const receiverGuide = 'docs/how-to/receive-callbacks-in-your-own-service.md'

/** Runs the guide's Nest controller in this process, so that it shares the test's clock. Returns the data of the facts that it prints. */
export const startDocumentedReceiver = async (port: number, token: string) => {
  const compilerOptions = { module: ts.ModuleKind.CommonJS, target: ts.ScriptTarget.ES2021, experimentalDecorators: true }
  const code = ts.transpile(await readCodeBlock(receiverGuide, '// callbacks.controller.ts'), compilerOptions)
  const facts = []
  const globals = {
    exports: {},
    require: (name) => ({ '@nestjs/common': nest, 'room-ledger/live-engine': library })[name],
    process: { env: { CALLBACK_TOKEN: token } },
    console: { log: (_time, _type, data) => facts.push(data) },
  }
  compileFunction(code, Object.keys(globals))(...Object.values(globals))

  @nest.Module({ controllers: Object.values(globals.exports) })
  class AppModule {}

  const app = await NestFactory.create(AppModule, new FastifyAdapter({ forceCloseConnections: true }), { rawBody: true, logger: false })
  onTestFinished(() => app.close())
  await app.listen(port, '127.0.0.1')
  return facts
}
