import { cp, mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { onTestFinished } from 'vitest'

/** Copies the repository and adds `files` to the copy. Other tests build the real sources at the same time, so those stay untouched. */
export const copyRepositoryWith = async (files: Readonly<Record<string, string>>): Promise<string> => {
  const directory = await mkdtemp(join(tmpdir(), 'room-ledger-copy-'))
  onTestFinished(() => rm(directory, { recursive: true }))
  const configurationFiles = ['package.json', 'tsconfig.json', 'tsconfig.check.json', '.dependency-cruiser.cjs', 'vitest.config.ts']
  for (const name of [...configurationFiles, 'docs', 'apps', 'libs', 'test']) {
    await cp(name, join(directory, name), { recursive: true })
  }
  await symlink(resolve('node_modules'), join(directory, 'node_modules'), 'junction')
  for (const [name, text] of Object.entries(files)) {
    await mkdir(join(directory, name, '..'), { recursive: true })
    await writeFile(join(directory, name), text)
  }
  return directory
}
