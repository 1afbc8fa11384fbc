import type { INestApplication } from '@nestjs/common'
import { SwaggerModule, type OpenAPIObject } from '@nestjs/swagger'

/** The global Swagger UI instance in the browser. */
declare const ui: { readonly layoutActions: { show(section: readonly string[], isShown: boolean): void } }

const swaggerOptions = {
  displayOperationId: true,
  docExpansion: 'none',
  defaultModelsExpandDepth: 0,
  // Expands the sections that a dashboard needs. Nest sends this function's source to the browser, so it cannot use this module's values.
  onComplete: () => ['commands', 'queries'].forEach((tag) => ui.layoutActions.show(['operations-tag', tag], true)),
}

/**
 * Serves the OpenAPI document at `/openapi.json` and Swagger UI at `/docs`. The page loads nothing from other hosts.
 * @param createDocument Called on the first request for the document.
 */
export const serveOpenApi = (app: INestApplication, createDocument: () => OpenAPIObject): void =>
  SwaggerModule.setup('docs', app, createDocument, { jsonDocumentUrl: 'openapi.json', yamlDocumentUrl: 'openapi.yaml', swaggerOptions })

/** Checks whether a route serves Swagger UI or the OpenAPI document. */
export const isApiDocsRoute = (route: string | undefined): boolean => /^\/(docs(\/.*)?|openapi\.(json|yaml))$/.test(route ?? '')
