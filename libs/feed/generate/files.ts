import { readFile } from 'node:fs/promises'
import { format, type FormatOptions } from 'oxfmt'
import { renderAsyncApi } from './async-api.js'
import { buildPublishedSchemas, readEventTypes } from './event-types.js'
import { renderEventsPage } from './events-page.js'

/** Generates the schema files from the TypeScript definitions. Returns each file's content by its path. */
export const generateSchemaFiles = async (): Promise<Readonly<Record<string, string>>> => {
  const { version } = JSON.parse(await readFile('package.json', 'utf8')) as { version: string }
  const types = readEventTypes()
  return {
    'libs/feed/src/event-schemas.json': await formatGeneratedFile(
      'libs/feed/src/event-schemas.json',
      JSON.stringify(buildPublishedSchemas(types)),
    ),
    'docs/asyncapi.yaml': await formatGeneratedFile('docs/asyncapi.yaml', await renderAsyncApi(types, version)),
    'docs/reference/events.md': renderEventsPage(types),
  }
}

const formatOptions = JSON.parse(await readFile('.oxfmtrc.json', 'utf8')) as FormatOptions

/** Formats the text with the project's formatter. The path determines the language. */
export const formatGeneratedFile = async (filepath: string, text: string): Promise<string> => {
  const { code, errors } = await format(filepath, text, formatOptions)
  if (errors.length > 0) {
    throw new Error(`${filepath}: ${JSON.stringify(errors)}`)
  }
  return code
}
