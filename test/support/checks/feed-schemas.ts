import { readFile } from 'node:fs/promises'
import { Ajv, type ValidateFunction } from 'ajv'
import formats from 'ajv-formats'
import { parse } from 'yaml'

/** Returns a function that looks up the validator for a schema in docs/asyncapi.yaml by name. */
export const readFeedSchemas = async (): Promise<(name: string) => ValidateFunction> => {
  const ajv = new Ajv({ strict: false, allErrors: true })
  formats.default(ajv)
  const { components } = parse(await readFile('docs/asyncapi.yaml', 'utf8')) as { readonly components: { readonly schemas: object } }
  ajv.addSchema({ components: { schemas: components.schemas } }, 'asyncapi')
  return (name) => ajv.getSchema(`asyncapi#/components/schemas/${name}`) as ValidateFunction
}
