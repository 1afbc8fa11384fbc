import { accessSync, constants, globSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { describe, expect, it } from 'vitest'

/** Cheaper alternatives to prefer. The headless Chromium shell uses half the CPU time of the full browser. */
const lighterAlternatives: Readonly<Record<string, string>> = { chromium: 'chromium-headless-shell' }

/** Returns the path of an installed program, or undefined if it is not installed. */
export const findProgramPath = (program: string): string | undefined =>
  findExecutable(lighterAlternatives[program] ?? program) ?? findExecutable(program)

const findExecutable = (program: string): string | undefined =>
  [...(process.env['PATH'] ?? '').split(delimiter), ...globSync('/usr/lib/postgresql/*/bin')] // Debian installs the PostgreSQL server here.
    .map((directory) => join(directory, program))
    .find((file) => {
      try {
        accessSync(file, constants.X_OK)
        return true
      } catch {
        return false
      }
    })

/**
 * Defines tests that depend on installed programs. If a program is missing, the tests are counted as skipped, and a run in CI fails.
 * @param find Returns undefined if a program is not installed.
 */
export const withRequiredPrograms = (programs: readonly string[], title: string, defineTests: () => void, find = findProgramPath): void => {
  const missingNames = programs.filter((program) => find(program) === undefined).join(' and ')
  if (missingNames === '') {
    return defineTests()
  }
  describe.skipIf(missingNames)(`${title} (needs ${missingNames})`, () => {
    defineTests()
  })
  if (process.env['CI']) {
    it(`${title}: has the required programs installed`, () => {
      expect.fail(`This machine lacks ${missingNames}. The scripts in .ci install the programs if they run as root and find micromamba.`)
    })
  }
}
