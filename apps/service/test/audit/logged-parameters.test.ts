import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { getParameterKind } from '#ledger'

it('knows what each parameter of a logged read contains, so that none is logged as [unknown]. Add a new one to event-fields.ts', () => {
  const { paths } = JSON.parse(readFileSync('docs/openapi.json', 'utf8'))
  const loggedPaths = Object.keys(paths).filter(
    (path) => path.startsWith('/v1/audit/') || ['/v1/broadcasts', '/v1/broadcasts/summary'].includes(path),
  )
  const names = loggedPaths.flatMap((path) =>
    (paths[path].get?.parameters ?? []).filter((parameter) => parameter.in !== 'header').map(({ name }) => name),
  )

  expect([...new Set(names)].filter((name) => getParameterKind(name) === 'text')).toEqual([])
})
