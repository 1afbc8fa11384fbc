import { spawn } from 'node:child_process'
import { hash } from 'node:crypto'
import { once } from 'node:events'
import { cpSync, existsSync, globSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join, sep } from 'node:path'

// Builds `dist`: the programs with TypeScript, the console with Vite, and the assets that `nest-cli.json` lists.
// Unlike `nest build`, it does nothing if `dist` is intact and no source has changed, which keeps `npm start` fast.

/** What the last build left: a checksum of `dist`, one of the sources, and their names. */
const record = join('dist', '.built')

const filesIn = (folder: string): string[] =>
  existsSync(folder)
    ? readdirSync(folder, { recursive: true, withFileTypes: true })
        .filter((entry) => entry.isFile())
        .map(({ parentPath, name }) => join(parentPath, name))
    : []

const checksumOf = (files: readonly string[]): string =>
  hash('sha256', JSON.stringify(files.toSorted().map((file) => [file, hash('sha256', readFileSync(file))])))

const checksumOfOutput = (): string => checksumOf(filesIn('dist').filter((file) => file !== record))

const { sourceRoot, compilerOptions: nest } = JSON.parse(readFileSync('nest-cli.json', 'utf8')) as {
  readonly sourceRoot: string
  readonly compilerOptions: { readonly assets: readonly string[] }
}

const sources = [
  'build.ts',
  'nest-cli.json',
  'package.json',
  'package-lock.json',
  'tsconfig.json',
  'tsconfig.build.json',
  'tsconfig.sdk.json',
  ...['apps', 'libs']
    .flatMap(filesIn)
    .filter((file) => ['src', 'verify.mjs', 'verify.html', 'index.html', 'tsconfig.json', 'vite.config.ts'].includes(file.split(sep)[2]!)),
]
const checksumOfSources = checksumOf(sources)
const [lastOutput, lastSources, ...lastNames] = existsSync(record) ? readFileSync(record, 'utf8').split('\n') : []
const isWhole = lastOutput === checksumOfOutput()

if (!isWhole || lastSources !== checksumOfSources) {
  // The compiler neither looks at its earlier output nor removes any of it.
  if (!isWhole || lastNames.some((name) => !sources.includes(name))) {
    rmSync('dist', { recursive: true, force: true })
  }
  const run = async (...program: string[]): Promise<boolean> => {
    const [code] = await once(spawn(process.execPath, program, { stdio: 'inherit' }), 'exit')
    return code === 0
  }
  const compile = (project: string) => run(join('node_modules', 'typescript-7', 'bin', 'tsc'), '--project', project)
  process.stderr.write('Building Room Ledger. This takes some seconds, but only after a change.\n')
  const built = await Promise.all([
    compile('tsconfig.build.json'),
    compile('tsconfig.sdk.json'),
    run(join('node_modules', 'vite', 'bin', 'vite.js'), 'build', '--config', join('apps', 'console', 'vite.config.ts')),
  ])
  if (built.includes(false)) {
    process.exit(1)
  }
  // Read as text while the service runs.
  for (const file of globSync(nest.assets.map((asset) => join(sourceRoot, asset)))) {
    cpSync(file, join('dist', file))
  }
  writeFileSync(record, [checksumOfOutput(), checksumOfSources, ...sources].join('\n'))
}
