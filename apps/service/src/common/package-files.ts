import { readFileSync } from 'node:fs'
import { createRequire, findPackageJSON } from 'node:module'
import { dirname, join } from 'node:path'

const packageJsonPath = findPackageJSON(import.meta.url)!

export const { version } = JSON.parse(readFileSync(packageJsonPath, 'utf8')) as { readonly version: string }

/** Where `npm run build` puts the console. */
export const consoleDirectory = join(dirname(packageJsonPath), 'dist', 'apps', 'console')

/** Reads an API description that `npm run schemas` generated. */
export const readApiDocument = (name: 'openapi.json' | 'asyncapi.yaml'): string =>
  readFileSync(createRequire(import.meta.url).resolve(`#docs/${name}`), 'utf8')
