import { createHash } from 'node:crypto'
import { existsSync, statSync } from 'node:fs'
import { mkdir, mkdtemp, readdir, rename, rm, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { Plugin } from 'vite'
import { getReusedPath } from '../runner/reused-path.js'

const root = fileURLToPath(new URL('../../..', import.meta.url))
const sources = [
  'apps',
  'libs',
  'test/support/programs/bundle-program.ts',
  'test/support/runner/network-guard.ts',
  'tsconfig.json',
  'package.json',
  'package-lock.json',
]
/** The build cache is outside node_modules, because the compiler ignores files there. */
const cacheDirectory = getReusedPath('builds')
/** After this many milliseconds, an unfinished build is assumed to have been killed. */
const buildTimeoutMs = 120_000

/** A bundle that a plugin has changed. */
interface Variant {
  readonly plugin: Plugin
  /** The file that defines the plugin, relative to the repository. */
  readonly source: string
}

/**
 * Bundles the program from the current sources. `dist` is not used, because it may be stale or in use by another process.
 * Many test files run the program, so the bundle is reused until the sources change.
 * @returns the directory that contains the bundle's `dist` directory
 */
export const buildProgram = async (variant?: Variant): Promise<string> => {
  const buildDirectory = join(cacheDirectory, await computeCacheKey(variant))
  if (!existsSync(buildDirectory)) {
    await buildOnce(buildDirectory, variant?.plugin)
  }
  return buildDirectory
}

/** Hashes the name, size, and modification time of each source file into a cache key. */
const computeCacheKey = async (variant?: Variant): Promise<string> => {
  // A bundle links to its checkout, and two copies of a source archive have the same modification times.
  const hash = createHash('sha256')
    .update(root)
    .update(variant?.plugin.name ?? '')
  for (const name of variant ? [...sources, variant.source] : sources) {
    const relativePaths = (await stat(join(root, name))).isDirectory() ? await readdir(join(root, name), { recursive: true }) : ['']
    for (const path of relativePaths.toSorted()) {
      const stats = await stat(join(root, name, path))
      if (stats.isFile()) {
        hash.update(JSON.stringify([name, path, stats.size, stats.mtimeMs]))
      }
    }
  }
  return hash.digest('hex').slice(0, 16)
}

/** Builds under a lock, so that one process builds while the others wait. */
const buildOnce = async (buildDirectory: string, plugin?: Plugin): Promise<void> => {
  await mkdir(cacheDirectory, { recursive: true })
  const lock = `${buildDirectory}.lock`
  for (const deadline = Date.now() + buildTimeoutMs; !existsSync(buildDirectory);) {
    const hasLock = await mkdir(lock).then(
      () => true,
      () => false,
    )
    if (hasLock) {
      try {
        // Another process may have finished the build between our check and acquiring the lock.
        return existsSync(buildDirectory) ? undefined : await build(buildDirectory, plugin)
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

const build = async (buildDirectory: string, plugin?: Plugin): Promise<void> => {
  const stagingDirectory = await mkdtemp(join(cacheDirectory, 'building-'))
  try {
    // Import lazily, so that only the process that builds loads the bundler.
    const { bundleProgram } = await import('./bundle-program.js')
    await bundleProgram(root, stagingDirectory, buildDirectory, plugin)
    for (const entry of await readdir(cacheDirectory)) {
      await removeIfOld(join(cacheDirectory, entry))
    }
    await rename(stagingDirectory, buildDirectory)
  } catch (error) {
    await rm(stagingDirectory, { recursive: true, force: true })
    throw error
  }
}

/** Removes a build only after 24 hours, because other test runs may still be using a recent one. */
const removeIfOld = async (directory: string): Promise<void> => {
  // The entry may be gone by now, if it was a lock or a temporary build directory that has been renamed.
  const stats = statSync(directory, { throwIfNoEntry: false })
  if (stats && Date.now() - stats.mtimeMs > 24 * 3_600_000) {
    await rm(directory, { recursive: true, force: true })
  }
}
