import { cp, symlink } from 'node:fs/promises'
import { join, relative } from 'node:path'
import { pathToFileURL } from 'node:url'
import { build, type Plugin } from 'vite'
import { conditions } from '../../../vitest.config.js'

/** Entry points that are loaded by path: programs, worker threads, and preloaded modules. */
const entries = [
  'apps/cli/src/main',
  'apps/service/src/startup/run',
  'apps/service/src/infrastructure/read-side/thread',
  'apps/sandbox/src/main',
  'libs/store/src/sqlite-file/copy-file',
  'libs/store/src/sqlite/integrity',
  'test/support/runner/network-guard',
]
/** Files that are copied unchanged, because the programs read or run them as source. */
const copiedFiles = ['package.json', 'libs/store/src/projections', 'libs/audit/verify.mjs', 'libs/audit/verify.html']

/**
 * Bundles the programs with the packages they import. A bundled process starts in less than half the CPU time that `dist`
 * needs, most of which is spent resolving thousands of files.
 * @param outputDirectory the directory to write the bundle to
 * @param runDirectory the directory the bundle will run from. URLs relative to a source file are compiled in with this path.
 */
export const bundleProgram = async (root: string, outputDirectory: string, runDirectory: string, plugin?: Plugin): Promise<void> => {
  const importMetaUrlPlugin: Plugin = {
    name: 'rewrite-import-meta-url',
    transform: {
      filter: { id: /\/(apps|libs)\/.*\.ts$/, code: 'import.meta.url' },
      handler: (code, id) => {
        const builtFile = join(runDirectory, 'dist', relative(root, id)).replace(/ts$/, 'js')
        return code.replace(/(?<=new URL\([^)]*)import\.meta\.url/g, JSON.stringify(pathToFileURL(builtFile)))
      },
    },
  }
  await build({
    configFile: false,
    envDir: false,
    root,
    logLevel: 'warn',
    resolve: { conditions },
    // Nest also requires these packages by name, and decorator metadata must live in a single copy of each.
    ssr: { noExternal: true, external: ['class-transformer', 'class-validator'], resolve: { conditions } },
    plugins: [importMetaUrlPlugin, plugin],
    build: {
      ssr: true,
      target: 'node26',
      outDir: join(outputDirectory, 'dist'),
      emptyOutDir: false,
      rolldownOptions: {
        input: Object.fromEntries(entries.map((name) => [name, `${name}.ts`])),
        output: { entryFileNames: '[name].js', chunkFileNames: 'chunks/[name]-[hash].js' },
      },
    },
  })
  for (const name of copiedFiles) {
    await cp(join(root, name), join(outputDirectory, name === 'package.json' ? '' : 'dist', name), { recursive: true })
  }
  // Link the files that are looked up at run time: the documentation and the Swagger UI assets.
  for (const name of ['docs', 'node_modules']) {
    await symlink(join(root, name), join(outputDirectory, name), 'junction')
  }
}
