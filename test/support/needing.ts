import { accessSync, constants, globSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { expect, it } from 'vitest'

/** `.ci/run` cannot bring them to every machine. */
const notInDebian = ['duckdb']

/** Does the same as the other for less: without windows, Chromium takes half of the processor time. */
const lighter: Readonly<Record<string, string>> = { chromium: 'chromium-headless-shell' }

/** Where a program of the machine's is; undefined where it has none. */
export const pathOf = (program: string): string | undefined => find(lighter[program] ?? program) ?? find(program)

const find = (program: string): string | undefined =>
  [...(process.env['PATH'] ?? '').split(delimiter), ...globSync('/usr/lib/postgresql/*/bin')] // where Debian keeps PostgreSQL's server
    .map((folder) => join(folder, program))
    .find((file) => {
      try {
        accessSync(file, constants.X_OK)
        return true
      } catch {
        return false
      }
    })

/**
 * Defines tests that need programs of the machine. Where one is missing they are not there and a line says so; but in CI,
 * where `.ci/run` has installed what it could, that is a failure.
 */
export const needing = (programs: readonly string[], what: string, define: () => void): void => {
  const absent = programs.filter((program) => pathOf(program) === undefined)
  const missing = absent.join(' and no ')
  if (missing === '') {
    return define()
  }
  if (!process.env['CI'] || absent.every((program) => notInDebian.includes(program))) {
    return console.log(`NOT RUN: ${what}: there is no ${missing} on this machine.`)
  }
  it(`${what}: needs what is missing here`, () => {
    expect.fail(`There is no ${missing} on this machine. .ci/run installs it with apt where it may; else install it by hand.`)
  })
}
