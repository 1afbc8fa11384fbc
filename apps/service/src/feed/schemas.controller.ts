import { Controller, Get, Header, Param } from '@nestjs/common'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import { findEventSchema, eventSchemas } from '#feed'
import { Problem, Public } from '#platform'
import { readApiDocument } from '../common/package-files.js'
import { PublicUrl } from '../infrastructure/public-url.js'

/** Serves the feed's AsyncAPI document, and the JSON Schemas that each event's `dataschema` refers to. */
@ApiTags('definitions')
@Public()
@Controller()
export class SchemasController {
  constructor(private readonly publicUrl: PublicUrl) {}

  @Get('asyncapi.yaml')
  @Header('Content-Type', 'application/yaml; charset=utf-8')
  @ApiOperation({ summary: 'Get the AsyncAPI 3.0 description of the feed' })
  getFeedDescription(): string {
    const { host, protocol } = new URL(this.publicUrl.value)
    const scheme = protocol.slice(0, -1)
    return readApiDocument('asyncapi.yaml').replace(/host: .+\n( +)protocol: .+/, `host: ${host}\n$1protocol: ${scheme}`)
  }

  @Get('schemas')
  @ApiOperation({ summary: 'List the event types and the URLs of their schemas' })
  listSchemas() {
    const items = eventSchemas.map((schema) => ({ ...schema, id: this.publicUrl.value + schema.id }))
    return { items, nextCursor: null }
  }

  @Get('schemas/:type/:version')
  @Header('Content-Type', 'application/schema+json; charset=utf-8')
  @ApiOperation({ summary: 'Get the JSON Schema for the `data` field of an event type' })
  getSchema(@Param('type') type: string, @Param('version') version: string): Readonly<Record<string, unknown>> {
    const schema = findEventSchema(type, version)
    if (!schema) {
      throw new Problem({ type: 'not-found', detail: 'Unknown event type or version. GET /schemas lists all schemas.' })
    }
    return { ...schema, $id: this.publicUrl.value + schema['$id'] }
  }
}
