import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { expect, it } from 'vitest'
import { copyRepositoryWith } from './copy-repository.js'

const providers = {
  correct: 'provide(LIMIT, { name: NAME, clock: Clock }, async ({ name, clock }) => name.length + clock.now)',
  'wrong-token': 'provide(LIMIT, { name: LIMIT }, ({ name }) => name.length)',
  'wrong-class': 'provide(LIMIT, { clock: Set }, ({ clock }) => clock.now)',
  'untyped-token': "provide(LIMIT, { name: Symbol('NAME') }, () => 1)",
  'missing-dependency': 'provide(LIMIT, {}, ({ name }) => name.length)',
  'optional-dependency': "provide(LIMIT, { name: createToken<string | undefined>('NAME') }, ({ name }) => name.length)",
  'wrong-result': 'provide(LIMIT, { name: NAME }, ({ name }) => name)',
  'incomplete-result': 'provide(Clock, {}, () => ({}))',
}
const declarations = `
import { createToken, provide } from '#platform/injection'
export const NAME = createToken<string>('NAME')
export const LIMIT = createToken<number>('LIMIT')
export class Clock { now = 0 }
`

it('rejects every wrongly wired provider at compile time', async () => {
  const cwd = await copyRepositoryWith({
    ...Object.fromEntries(Object.entries(providers).map(([name, provider]) => [`wiring/${name}.ts`, declarations + provider])),
    'wiring.json': JSON.stringify({ extends: './tsconfig.check.json', include: ['wiring'] }),
  })

  const compiler = ['node_modules/typescript-7/bin/tsc', '-p', 'wiring.json']
  const { stdout } = await promisify(execFile)(process.execPath, compiler, { cwd }).catch((error) => error)

  const rejected = new Set(stdout.match(/[\w-]+(?=\.ts\(\d+,\d+\): error)/g))
  expect(rejected).toEqual(new Set(Object.keys(providers).filter((name) => name !== 'correct')))
})
