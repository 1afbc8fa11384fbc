import { readFileSync } from 'node:fs'
import { createRequire, findPackageJSON } from 'node:module'
import { dirname, join } from 'node:path'

const file = findPackageJSON(import.meta.url)!

/** Of this service, as package.json has it. */
export const { version } = JSON.parse(readFileSync(file, 'utf8')) as { readonly version: string }

/** `npm run build` puts the console here. */
export const consoleFolder = join(dirname(file), 'dist', 'apps', 'console')

/** Reads a description of the API that `npm run schemas` has generated. */
export const readDocument = (name: 'openapi.json' | 'asyncapi.yaml'): string =>
  readFileSync(createRequire(import.meta.url).resolve(`#docs/${name}`), 'utf8')
