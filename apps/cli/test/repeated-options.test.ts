import { spawnSync } from 'node:child_process'
import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Command } from 'commander'
import { afterAll, expect, it } from 'vitest'
import { callProgram } from '../../../test/support/programs/call-program.js'
import { createProgram } from '../src/program.js'

const directory = mkdtempSync(join(tmpdir(), 'room-ledger-options-'))
afterAll(() => rmSync(directory, { recursive: true, force: true }))

const listOptionsWithValues = (command: Command, path: readonly string[] = []) => [
  ...command.options
    .filter(({ required, optional }) => required || optional)
    .map(({ long, argChoices }) => ({ path, long, values: argChoices ?? ['first-value', 'second-value'] })),
  ...command.commands.flatMap((subcommand) => listOptionsWithValues(subcommand, [...path, subcommand.name()])),
]

it('names any option of any command that has two values, and does nothing', async () => {
  const options = listOptionsWithValues(createProgram())
  expect(options).toContainEqual(expect.objectContaining({ path: ['erase'], long: '--file' }))

  for (const { path, long, values } of options) {
    const { code, stderr } = await callProgram([...path, long, values[0], `${long}=${values[1]}`], {}, directory)

    expect(stderr, path.join(' ')).toContain(`'${long}' is given more than once`)
    expect(stderr).not.toContain('-value')
    expect(code).toBe(['export', 'verify'].includes(path[0]) ? 2 : 1)
  }
  expect(readdirSync(directory)).toEqual([])
})

it('accepts a repetition that loses nothing', async () => {
  const args = ['keys', 'add', 'twice', '--scopes', 'admin', '--scopes', 'admin', '--may-act-for', '--may-act-for', '--file', 'keys.json']

  expect(await callProgram(args, {}, directory)).toMatchObject({ code: 0 })
})

it('applies the same rule in the standalone verifier', () => {
  const args = ['libs/audit/verify.mjs', 'export.ndjson', '--allow-unsealed', '--earlier', 'first', '--earlier', 'second']

  const result = spawnSync(process.execPath, args, { encoding: 'utf8' })

  expect(result).toMatchObject({ status: 2, stderr: expect.stringContaining('--earlier is given more than once') })
})
