import { accessSync, constants, globSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { expect, it } from 'vitest'

/** Programs that Debian does not package in a recent version. `.ci/run` can install them only where micromamba is available. */
const notInDebian = ['caddy', 'duckdb', 'helm', 'minio']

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
 * Defines tests that depend on installed programs. If a program is missing, the tests are omitted and a notice is printed.
 * In CI, a missing program is a failure if `.ci/run` should have been able to install it.
 */
export const withRequiredPrograms = (programs: readonly string[], title: string, defineTests: () => void): void => {
  const missingPrograms = programs.filter((program) => findProgramPath(program) === undefined)
  const missingNames = missingPrograms.join(' and no ')
  if (missingNames === '') {
    return defineTests()
  }
  const isInstallable = findProgramPath('micromamba') !== undefined || missingPrograms.some((program) => !notInDebian.includes(program))
  if (!process.env['CI'] || !isInstallable) {
    return console.log(`NOT RUN: ${title}: there is no ${missingNames} on this machine.`)
  }
  it(`${title}: has the required programs installed`, () => {
    expect.fail(`There is no ${missingNames} on this machine. .ci/run installs it when it runs as root. Otherwise, install it yourself.`)
  })
}
