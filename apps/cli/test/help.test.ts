import { existsSync } from 'node:fs'
import { isAbsolute } from 'node:path'
import { expect, it } from 'vitest'
import { createProgram } from '../src/program.js'

it("cites pages of the manual only in a command's own help, by paths that open from any directory", () => {
  const program = createProgram()
  const pages = program.commands.flatMap((command) => command.helpInformation().match(/\S+\.md/g) ?? [])

  expect(program.helpInformation()).not.toContain('.md')
  expect(pages.length).toBeGreaterThan(10)
  expect(pages.filter((page) => !isAbsolute(page) || !existsSync(page))).toEqual([])
})
