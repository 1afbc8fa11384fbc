import 'reflect-metadata'
import { Body, Controller, Get, Module, Param, Patch, Post, Put, Query, type Type as Class } from '@nestjs/common'
import { APP_FILTER, APP_GUARD } from '@nestjs/core'
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify'
import { TerminusModule } from '@nestjs/terminus'
import { DocumentBuilder, SwaggerModule } from '@nestjs/swagger'
import { Test } from '@nestjs/testing'
import { Type } from 'class-transformer'
import { IsInt, IsString, ValidateNested } from 'class-validator'
import request from 'supertest'
import {
  registerRequestChecks,
  fastifyOptions,
  guardRoutes,
  HEALTH_CHECKS,
  HealthController,
  createLogger,
  LOGGER,
  NestLoggerAdapter,
  observeRequests,
  MaxBytes,
  MetricsController,
  NoControlCharacters,
  Optional,
  ProblemFilter,
  ProblemsController,
  Public,
  registerStrictJson,
  RouteGuard,
  serveOpenApi,
  validationPipe,
  type Authenticator,
  type HealthCheck,
} from '../../src/index.js'

class Inner {
  @IsInt() size: number
}
class ThingBody {
  @IsString() @NoControlCharacters() @MaxBytes(8) name: string
  @Optional() @IsInt() count?: number
  @Optional() @ValidateNested() @Type(() => Inner) inner?: Inner
}
class ThingChange {
  @Optional() @IsString() note?: string
}
class ThingQuery {
  @Optional() @IsString() q?: string
}

/** A stand-in for the service's controllers. Each route echoes its validated input. */
@Controller('v1/things')
@Public()
export class ThingsController {
  @Post() make(@Body() body: ThingBody) {
    return { ...body }
  }
  @Patch(':id') change(@Param('id') id: string, @Body() body: ThingChange) {
    return { id, ...body }
  }
  @Put(':id') touch(@Param('id') id: string) {
    return { id }
  }
  @Get() list(@Query() query: ThingQuery) {
    return { ...query }
  }
}

export interface TestAppOptions {
  readonly controllers?: readonly Class[]
  readonly authenticator?: Authenticator
  readonly checks?: readonly HealthCheck[]
}

export interface RunningApp {
  readonly app: NestFastifyApplication
  readonly http: ReturnType<typeof request>
  /** Returns the parsed log lines so far. */
  readonly logEntries: () => readonly Record<string, unknown>[]
  /** Returns the log as one string, for checking that something does not appear in it. */
  readonly logText: () => string
}

@Module({})
class TestModule {}

const noAuthenticator: Authenticator = () => Promise.reject(new Error('no authenticator in this test'))

/** Starts a small application that is wired like the real service. */
export const startApp = async ({
  controllers = [],
  authenticator = noAuthenticator,
  checks = [],
}: TestAppOptions = {}): Promise<RunningApp> => {
  const lines: string[] = []
  const logger = createLogger('debug', { write: (line: string) => void lines.push(line) })
  const module = {
    module: TestModule,
    imports: [TerminusModule.forRoot({ logger: false })],
    controllers: [ThingsController, HealthController, MetricsController, ProblemsController, ...controllers],
    providers: [
      { provide: LOGGER, useValue: logger },
      { provide: APP_FILTER, useClass: ProblemFilter },
      { provide: APP_GUARD, useClass: RouteGuard },
      { provide: HEALTH_CHECKS, useValue: checks },
    ],
  }
  const testingModule = await Test.createTestingModule({ imports: [module] }).compile()
  const adapter = new FastifyAdapter({ ...fastifyOptions })
  const app = testingModule.createNestApplication<NestFastifyApplication>(adapter, { bodyParser: false, bufferLogs: true })
  const fastify = adapter.getInstance()
  app.useLogger(new NestLoggerAdapter(logger))
  registerRequestChecks(fastify)
  guardRoutes(fastify, authenticator)
  registerStrictJson(fastify)
  observeRequests(fastify, logger)
  app.useGlobalPipes(validationPipe)
  serveOpenApi(app, () => SwaggerModule.createDocument(app, new DocumentBuilder().setTitle('Things').build()))
  await app.init()
  await fastify.ready()
  return {
    app,
    http: request(app.getHttpServer()),
    logEntries: () => lines.map((line) => JSON.parse(line) as Record<string, unknown>),
    logText: () => lines.join(''),
  }
}
