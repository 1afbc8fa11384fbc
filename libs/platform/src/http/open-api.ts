import type { INestApplication } from '@nestjs/common'
import { SwaggerModule, type OpenAPIObject } from '@nestjs/swagger'

/**
 * Serves the OpenAPI document at `/openapi.json` and Swagger UI at `/docs`. The page loads nothing from other hosts.
 * @param createDocument Called on the first request for the document.
 */
export const serveOpenApi = (app: INestApplication, createDocument: () => OpenAPIObject): void =>
  SwaggerModule.setup('docs', app, createDocument, { jsonDocumentUrl: 'openapi.json', yamlDocumentUrl: 'openapi.yaml' })

/** Checks whether a route serves Swagger UI or the OpenAPI document. */
export const isApiDocsRoute = (route: string | undefined): boolean => /^\/(docs(\/.*)?|openapi\.(json|yaml))$/.test(route ?? '')
