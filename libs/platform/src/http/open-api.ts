import type { INestApplication } from '@nestjs/common'
import { SwaggerModule, type OpenAPIObject } from '@nestjs/swagger'

/**
 * Serves the API's description at `/openapi.json` and a page to read and try it at `/docs`; the page needs no other host.
 * @param describe called when somebody asks for the first time
 */
export const serveOpenApi = (app: INestApplication, describe: () => OpenAPIObject): void =>
  SwaggerModule.setup('docs', app, describe, { jsonDocumentUrl: 'openapi.json', yamlDocumentUrl: 'openapi.yaml' })

/** Whether a route belongs to that page or is the description itself. */
export const isApiDocsRoute = (route: string | undefined): boolean => /^\/(docs(\/.*)?|openapi\.(json|yaml))$/.test(route ?? '')
