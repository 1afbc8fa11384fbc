import { execFileSync } from 'node:child_process'
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { root } from './support/compose-model.js'

const settings = [
  'build.ts',
  'nest-cli.json',
  'package.json',
  'package-lock.json',
  'tsconfig.json',
  'tsconfig.build.json',
  'tsconfig.sdk.json',
  'apps/console/tsconfig.json',
  'apps/console/vite.config.ts',
]
const main = 'apps/cli/src/main'
const other = 'libs/room/src/other'
const texts = 'apps/console/src/texts.ts'

/** These tests share one directory, and each leaves it fully built. */
describe('the build', () => {
  let folder: string
  const at = (name: string): string => join(folder, name)
  const write = (name: string, text: string): void => {
    mkdirSync(join(at(name), '..'), { recursive: true })
    writeFileSync(at(name), text)
  }
  const build = (): void => void execFileSync(process.execPath, ['build.ts'], { cwd: folder, stdio: 'pipe' })
  /** Returns the console files that a browser loads. */
  const consoleScript = (): string => {
    const [, address] = /<script [^>]*src="([^"]+)"/.exec(readFileSync(at('dist/apps/console/index.html'), 'utf8'))!
    return readFileSync(at(`dist/apps/console${address}`), 'utf8')
  }
  /** Returns the modification time of every output file. */
  const written = (): Map<string, bigint> =>
    new Map(
      readdirSync(at('dist'), { recursive: true, encoding: 'utf8' })
        .filter((name) => statSync(at(`dist/${name}`)).isFile())
        .map((name) => [name, statSync(at(`dist/${name}`), { bigint: true }).mtimeNs]),
    )

  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'room-ledger-build-'))
    for (const name of settings) {
      cpSync(join(root, name), at(name))
    }
    symlinkSync(join(root, 'node_modules'), at('node_modules'))
    write(`${main}.ts`, 'export const main: number = 1\n')
    write(`${other}.ts`, 'export const other: number = 1\n')
    write('libs/live-engine/src/sdk/index.ts', 'export {}\n')
    write('apps/console/index.html', '<!doctype html><title>Console</title><script type="module" src="/src/main.tsx"></script>\n')
    write('apps/console/src/main.tsx', `import { title } from './texts.js'\ndocument.title = title\n`)
    write(texts, `export const title: string = 'Rooms'\n`)
    build()
  })
  afterAll(() => rmSync(folder, { recursive: true }))

  it('writes nothing when no source has changed', () => {
    const before = written()
    build()
    expect(written()).toEqual(before)
  })

  it('recompiles only the source file that changed', () => {
    const before = written()
    write(`${main}.ts`, 'export const main: number = 2\n')
    build()
    expect(readFileSync(at(`dist/${main}.js`), 'utf8')).toContain('main = 2')
    expect(written().get(`${other}.js`)).toBe(before.get(`${other}.js`))
  })

  it('rebuilds the console when one of its strings changes', () => {
    expect(consoleScript()).toContain('Rooms')
    write(texts, `export const title: string = 'All rooms'\n`)
    build()
    expect(consoleScript()).toContain('All rooms')
  })

  it('restores missing and truncated output files', () => {
    const files = [at(`dist/${main}.js`), at(`dist/${other}.js`)] as const
    const before = files.map((file) => readFileSync(file, 'utf8'))
    rmSync(files[0])
    writeFileSync(files[1], '')
    build()
    expect(files.map((file) => readFileSync(file, 'utf8'))).toEqual(before)
  })

  it('removes the output of a deleted source file', () => {
    rmSync(at(`${other}.ts`))
    build()
    expect(existsSync(at(`dist/${other}.js`))).toBe(false)
    expect(existsSync(at(`dist/${main}.js`))).toBe(true)
  })
})
