import { spawnSync } from 'node:child_process'
import { hash } from 'node:crypto'
import { cpSync, existsSync, globSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join, sep } from 'node:path'

// Builds `dist`: the programs with TypeScript, the console with Vite, and the assets that `nest-cli.json` lists.
// Unlike `nest build`, it does nothing if `dist` is intact and no source has changed, which keeps `npm start` fast.

const buildDirectory = join('scripts', 'build')
/** The record of the last build: a checksum of `dist`, a checksum of the sources, and the source file names. */
const buildRecord = join('dist', '.built')

const listFiles = (directory: string): string[] =>
  existsSync(directory)
    ? readdirSync(directory, { recursive: true, withFileTypes: true })
        .filter((entry) => entry.isFile())
        .map(({ parentPath, name }) => join(parentPath, name))
    : []

const checksumOf = (files: readonly string[]): string =>
  hash('sha256', JSON.stringify(files.toSorted().map((file) => [file, hash('sha256', readFileSync(file))])))

const checksumOfOutput = (): string => checksumOf(listFiles('dist').filter((file) => file !== buildRecord))

/** Runs a Node program, and exits if it fails. */
const run = (...program: string[]): void => {
  if (spawnSync(process.execPath, program, { stdio: 'inherit' }).status !== 0) {
    process.exit(1)
  }
}

const compile = (project: string): void =>
  run(join('node_modules', 'typescript-7', 'bin', 'tsc'), '--project', join(buildDirectory, project))

const { sourceRoot, compilerOptions: nest } = JSON.parse(readFileSync('nest-cli.json', 'utf8')) as {
  readonly sourceRoot: string
  readonly compilerOptions: { readonly assets: readonly string[] }
}

const sources = [
  'nest-cli.json',
  'package.json',
  'package-lock.json',
  'tsconfig.json',
  ...listFiles(buildDirectory),
  ...['apps', 'libs']
    .flatMap(listFiles)
    .filter((file) => ['src', 'verify.mjs', 'verify.html', 'index.html', 'tsconfig.json', 'vite.config.ts'].includes(file.split(sep)[2]!)),
]
const checksumOfSources = checksumOf(sources)
const [lastOutput, lastSources, ...lastNames] = existsSync(buildRecord) ? readFileSync(buildRecord, 'utf8').split('\n') : []
const isIntact = lastOutput === checksumOfOutput()

if (!isIntact || lastSources !== checksumOfSources) {
  // The compiler does not check or delete its earlier output.
  if (!isIntact || lastNames.some((name) => !sources.includes(name))) {
    rmSync('dist', { recursive: true, force: true })
  }
  process.stderr.write('Building Room Ledger. This takes a few seconds and is repeated only after a change.\n')
  // These run one at a time, because together they would need nearly twice the memory.
  compile('tsconfig.build.json')
  compile('tsconfig.sdk.json')
  run(join('node_modules', 'vite', 'bin', 'vite.js'), 'build', '--config', join('apps', 'console', 'vite.config.ts'))
  // The service reads these files as text at run time.
  for (const file of globSync(nest.assets.map((asset) => join(sourceRoot, asset)))) {
    cpSync(file, join('dist', file))
  }
  writeFileSync(buildRecord, [checksumOfOutput(), checksumOfSources, ...sources].join('\n'))
}
