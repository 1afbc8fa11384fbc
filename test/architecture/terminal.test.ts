import { globSync, readFileSync } from 'node:fs'
import { expect, it } from 'vitest'

it('the CLI writes all output through the module that escapes control characters', () => {
  const files = globSync('apps/cli/src/**/*.ts')
  expect(files.length).toBeGreaterThan(30)
  const filesWithOutput = files.filter((file) => /process\.std(out|err)\.write|console\./.test(readFileSync(file, 'utf8')))
  expect(filesWithOutput).toEqual(['apps/cli/src/common/run-command.ts'])
})
