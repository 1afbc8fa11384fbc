import { Controller, Get, Header, Param } from '@nestjs/common'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import { eventSchema, eventSchemas } from '#feed'
import { Problem, Public } from '#platform'
import { readDocument } from '../package.js'
import { FeedServices } from '../parts.js'

/** The feed for programs: as a whole (AsyncAPI), and what an event's `dataschema` leads to, the JSON Schema of its `data`. */
@ApiTags('definitions')
@Public()
@Controller()
export class SchemasController {
  constructor(private readonly feedServices: FeedServices) {}

  @Get('asyncapi.yaml')
  @Header('Content-Type', 'application/yaml; charset=utf-8')
  @ApiOperation({ summary: 'The description of the feed (AsyncAPI 3.0)' })
  getFeedDescription(): string {
    const { host, protocol } = new URL(this.feedServices.address.url)
    return readDocument('asyncapi.yaml').replace(/host: .+\n( +)protocol: .+/, `host: ${host}\n$1protocol: ${protocol.slice(0, -1)}`)
  }

  @Get('schemas')
  @ApiOperation({ summary: 'Types of events, with the address of the schema of each' })
  listSchemas() {
    return { items: eventSchemas.map((schema) => ({ ...schema, id: this.feedServices.address.url + schema.id })), nextCursor: null }
  }

  @Get('schemas/:type/:version')
  @Header('Content-Type', 'application/schema+json; charset=utf-8')
  @ApiOperation({ summary: 'The JSON Schema of the data of a type of event' })
  getSchema(@Param('type') type: string, @Param('version') version: string): Readonly<Record<string, unknown>> {
    const schema = eventSchema(type, version)
    if (!schema) throw new Problem({ type: 'not-found', detail: 'There is no such type of event, or none of that version.' })
    return { ...schema, $id: this.feedServices.address.url + schema['$id'] }
  }
}
