import { createHash } from 'node:crypto'
import { existsSync, statSync } from 'node:fs'
import { mkdir, mkdtemp, readdir, rename, rm, stat } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

const root = fileURLToPath(new URL('../..', import.meta.url))
const sources = [
  'apps',
  'libs',
  'test/support/bundle-program.ts',
  'test/support/own-addresses.ts',
  'tsconfig.json',
  'package.json',
  'package-lock.json',
]
/** Not below node_modules, where the compiler would not look at anything. */
const cache = join(tmpdir(), 'room-ledger-builds')
/** Milliseconds after which a build that has not ended is taken for one that was killed. */
const maxBuild = 120_000

/**
 * Bundles the program from the sources as they are, apart from `dist`, which may be old, or in use by another process. A
 * bundle of the same sources is reused: many test files run the program.
 * @returns a folder in which `dist` is
 */
export const buildProgram = async (): Promise<string> => {
  const built = join(cache, await stateOf(sources))
  if (!existsSync(built)) {
    await buildOnce(built)
  }
  return built
}

/** A name for the state of files: what one of them is called, its size and the time of its last change. */
const stateOf = async (names: readonly string[]): Promise<string> => {
  const digest = createHash('sha256')
  for (const name of names) {
    const below = (await stat(join(root, name))).isDirectory() ? await readdir(join(root, name), { recursive: true }) : ['']
    for (const path of below.toSorted()) {
      const found = await stat(join(root, name, path))
      if (found.isFile()) {
        digest.update(JSON.stringify([name, path, found.size, found.mtimeMs]))
      }
    }
  }
  return digest.digest('hex').slice(0, 16)
}

/** Of several who want it at once one builds, the others wait. */
const buildOnce = async (built: string): Promise<void> => {
  await mkdir(cache, { recursive: true })
  const lock = `${built}.lock`
  for (const deadline = Date.now() + maxBuild; !existsSync(built);) {
    const mine = await mkdir(lock).then(
      () => true,
      () => false,
    )
    if (mine) {
      try {
        // Another one may have ended between the look and the lock.
        return existsSync(built) ? undefined : await build(built)
      } finally {
        await rm(lock, { recursive: true, force: true })
      }
    }
    if (Date.now() > deadline) {
      await rm(lock, { recursive: true, force: true })
    }
    await new Promise((resolve) => setTimeout(resolve, 100))
  }
}

const build = async (built: string): Promise<void> => {
  const folder = await mkdtemp(join(cache, 'building-'))
  try {
    // Only the process that builds loads the bundler.
    const { bundleProgram } = await import('./bundle-program.js')
    await bundleProgram(root, folder, built)
    for (const older of await readdir(cache)) {
      await removeIfOld(join(cache, older))
    }
    await rename(folder, built)
  } catch (error) {
    await rm(folder, { recursive: true, force: true })
    throw error
  }
}

/** Others may be running what they have built an hour ago. */
const removeIfOld = async (folder: string): Promise<void> => {
  // Or it is gone since it was listed: a lock, or a build that has got its name.
  const found = statSync(folder, { throwIfNoEntry: false })
  if (found && Date.now() - found.mtimeMs > 24 * 3_600_000) {
    await rm(folder, { recursive: true, force: true })
  }
}
