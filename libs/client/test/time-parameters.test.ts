import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'

it('types every query parameter that is a time so that it also accepts a number or a Date', () => {
  const { paths } = JSON.parse(readFileSync('docs/openapi.json', 'utf8'))
  const parameters = Object.values(paths).flatMap((path) => Object.values(path).flatMap((operation) => operation.parameters ?? []))
  const times = parameters.filter((parameter) => parameter.in === 'query' && parameter.schema.format === 'date-time')
  const [typedNames] = /type TimeParamName =[^]*?\n\n/.exec(readFileSync('libs/client/src/operation-types.ts', 'utf8'))!

  expect(times).not.toEqual([])
  expect(times.map(({ name }) => name).filter((name) => !typedNames.includes(`'${name}'`))).toEqual([])
})
