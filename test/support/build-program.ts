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
/** The build cache is outside node_modules, because the compiler ignores files there. */
const cache = join(tmpdir(), 'room-ledger-builds')
/** After this many milliseconds, an unfinished build is assumed to have been killed. */
const maxBuild = 120_000

/**
 * Bundles the program from the current sources. `dist` is not used, because it may be stale or in use by another process.
 * Many test files run the program, so the bundle is reused until the sources change.
 * @returns the directory that contains the bundle's `dist` directory
 */
export const buildProgram = async (): Promise<string> => {
  const built = join(cache, await stateOf(sources))
  if (!existsSync(built)) {
    await buildOnce(built)
  }
  return built
}

/** Hashes the name, size, and modification time of each source file into a cache key. */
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

/** Builds under a lock, so that one process builds while the others wait. */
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
        // Another process may have finished the build between our check and acquiring the lock.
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
    // Import lazily, so that only the process that builds loads the bundler.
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

/** Removes a build only after 24 hours, because other test runs may still be using a recent one. */
const removeIfOld = async (folder: string): Promise<void> => {
  // The entry may be gone by now, if it was a lock or a temporary build directory that has been renamed.
  const found = statSync(folder, { throwIfNoEntry: false })
  if (found && Date.now() - found.mtimeMs > 24 * 3_600_000) {
    await rm(folder, { recursive: true, force: true })
  }
}
