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

const configFiles = [
  'scripts/build',
  'nest-cli.json',
  'package.json',
  'package-lock.json',
  'tsconfig.json',
  'apps/console/tsconfig.json',
  'apps/console/vite.config.ts',
]
const mainModule = 'apps/cli/src/main'
const otherModule = 'libs/room/src/other'
const textsFile = 'apps/console/src/texts.ts'

/** These tests share one directory, and each leaves it fully built. */
describe('the build', () => {
  let directory: string
  const resolvePath = (name: string): string => join(directory, name)
  const write = (name: string, text: string): void => {
    mkdirSync(join(resolvePath(name), '..'), { recursive: true })
    writeFileSync(resolvePath(name), text)
  }
  const build = (): void => void execFileSync(process.execPath, ['scripts/build/main.ts'], { cwd: directory, stdio: 'pipe' })
  /** Returns the contents of the script that the console's index.html loads. */
  const readConsoleScript = (): string => {
    const [, scriptPath] = /<script [^>]*src="([^"]+)"/.exec(readFileSync(resolvePath('dist/apps/console/index.html'), 'utf8'))!
    return readFileSync(resolvePath(`dist/apps/console${scriptPath}`), 'utf8')
  }
  /** Returns the modification time of every output file. */
  const readModificationTimes = (): Map<string, bigint> =>
    new Map(
      readdirSync(resolvePath('dist'), { recursive: true, encoding: 'utf8' })
        .filter((name) => statSync(resolvePath(`dist/${name}`)).isFile())
        .map((name) => [name, statSync(resolvePath(`dist/${name}`), { bigint: true }).mtimeNs]),
    )

  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), 'room-ledger-build-'))
    for (const name of configFiles) {
      cpSync(join(root, name), resolvePath(name), { recursive: true })
    }
    symlinkSync(join(root, 'node_modules'), resolvePath('node_modules'))
    write(`${mainModule}.ts`, 'export const main: number = 1\n')
    write(`${otherModule}.ts`, 'export const other: number = 1\n')
    write('libs/live-engine/src/sdk/index.ts', 'export {}\n')
    write('libs/client/src/index.ts', 'export {}\n')
    write('apps/console/index.html', '<!doctype html><title>Console</title><script type="module" src="/src/main.tsx"></script>\n')
    write('apps/console/src/main.tsx', `import { title } from './texts.js'\ndocument.title = title\n`)
    write(textsFile, `export const title: string = 'Rooms'\n`)
    build()
  })
  afterAll(() => rmSync(directory, { recursive: true }))

  it('writes nothing when no source has changed', () => {
    const before = readModificationTimes()
    build()
    expect(readModificationTimes()).toEqual(before)
  })

  it('recompiles only the source file that changed', () => {
    const before = readModificationTimes()
    write(`${mainModule}.ts`, 'export const main: number = 2\n')
    build()
    expect(readFileSync(resolvePath(`dist/${mainModule}.js`), 'utf8')).toContain('main = 2')
    expect(readModificationTimes().get(`${otherModule}.js`)).toBe(before.get(`${otherModule}.js`))
  })

  it('rebuilds the console when one of its strings changes', () => {
    expect(readConsoleScript()).toContain('Rooms')
    write(textsFile, `export const title: string = 'All rooms'\n`)
    build()
    expect(readConsoleScript()).toContain('All rooms')
  })

  it('restores missing and truncated output files', () => {
    const files = [resolvePath(`dist/${mainModule}.js`), resolvePath(`dist/${otherModule}.js`)] as const
    const before = files.map((file) => readFileSync(file, 'utf8'))
    rmSync(files[0])
    writeFileSync(files[1], '')
    build()
    expect(files.map((file) => readFileSync(file, 'utf8'))).toEqual(before)
  })

  it('removes the output of a deleted source file', () => {
    rmSync(resolvePath(`${otherModule}.ts`))
    build()
    expect(existsSync(resolvePath(`dist/${otherModule}.js`))).toBe(false)
    expect(existsSync(resolvePath(`dist/${mainModule}.js`))).toBe(true)
  })
})
