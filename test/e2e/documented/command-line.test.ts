import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { beforeAll, describe, expect, it } from 'vitest'
import { runProgram } from '../../support/programs/program.js'

const commands = [
  'init',
  'serve',
  'sandbox',
  'doctor',
  'keys',
  'connect',
  'adopt',
  'import',
  'sync',
  'export',
  'verify',
  'erase',
  'backup',
  'restore',
  'migrate',
  'rotate-key',
]
const subcommands = {
  keys: ['add', 'list', 'rotate', 'remove'],
  projections: ['list', 'status', 'rebuild'],
  webhooks: ['list', 'show', 'set', 'move', 'headers', 'test', 'pause', 'resume', 'seek', 'skip', 'secret', 'attempts', 'delete'],
}
const allCommands = [...commands, ...Object.entries(subcommands).flatMap(([group, names]) => names.map((name) => `${group} ${name}`))]

describe('the CLI documentation', () => {
  /** Maps each command to its `--help` output. */
  let help: Readonly<Record<string, string>>
  beforeAll(async () => {
    const outputs: Record<string, string> = {}
    for (const command of allCommands) {
      const program = runProgram([...command.split(' '), '--help'], {})
      await program.ended
      outputs[command] = program.stdout()
    }
    help = outputs
  })

  it('uses only CLI commands and options that exist', async () => {
    const pages = (await readdir('docs', { recursive: true })).filter((file) => file.endsWith('.md') && !file.startsWith('adr'))
    const texts = await Promise.all(pages.map((page) => readFile(join('docs', page), 'utf8')))
    const uses = texts.flatMap((text) => [
      ...text.replaceAll('\\\n', ' ').matchAll(/(?:^ *npx |`(?:npx )?)room-ledger ((?:keys |projections |webhooks )?[a-z-]+)([^`\n]*)/gm),
    ])
    expect(uses.length).toBeGreaterThan(20)
    const unknown = uses.filter(
      ([, command, rest]) =>
        !help[command!] || [...rest!.matchAll(/ (--[a-z-]+)/g)].some(([, option]) => !help[command!]!.includes(option!)),
    )
    expect(unknown.map(([use]) => use)).toEqual([])
  })

  it('documents every CLI option in the reference', async () => {
    const page = await readFile('docs/reference/command-line.md', 'utf8')
    const options = Object.values(help).flatMap((text) => [...text.matchAll(/^ +(--[a-z-]+)/gm)].map(([, option]) => option!))
    expect(options.length).toBeGreaterThan(30)
    expect([...new Set(options)].filter((option) => !page.includes(option))).toEqual([])
  })
})
