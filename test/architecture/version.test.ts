import { execFileSync } from 'node:child_process'
import { cpSync, globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import packageJson from '../../package.json' with { type: 'json' }

const { version } = packageJson
const read = (file: string): string => readFileSync(file, 'utf8')

it('`npm version` updates every copy of the version in the manual and the manifests, and nothing else', () => {
  const directory = mkdtempSync(join(tmpdir(), 'room-ledger-version-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const files = globSync(['README*.md', '*.yml', '{deploy,docs}/**/*.{md,yml,yaml}', 'libs/*/package.json'])
  for (const file of files) {
    cpSync(file, join(directory, file))
  }
  writeFileSync(join(directory, 'package.json'), '{"version": "99.1.2"}')

  execFileSync(process.execPath, [resolve('scripts/copy-version.js')], { cwd: directory })

  const changedFiles = files.filter((file) => read(join(directory, file)) !== read(file))
  const isOutdated = (file: string): boolean => new RegExp(`room-ledger(:|-|-client-)${version}`).test(read(join(directory, file)))
  expect(files.filter(isOutdated)).toEqual([])
  expect(changedFiles).toEqual(expect.arrayContaining(['deploy/helm/room-ledger/Chart.yaml', 'libs/client/package.json']))
  expect(changedFiles.filter((file) => read(join(directory, file)).replaceAll('99.1.2', version) !== read(file))).toEqual([])
})
