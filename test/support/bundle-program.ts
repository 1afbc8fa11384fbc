import { cp, symlink } from 'node:fs/promises'
import { join, relative } from 'node:path'
import { build, type Plugin } from 'vite'
import { conditions } from '../../vitest.config.js'

/** What is run by its own path: programs, and threads. */
const entries = [
  'apps/cli/src/main',
  'apps/service/src/startup/run',
  'apps/service/src/infrastructure/read-side/thread',
  'apps/sandbox/src/main',
  'libs/store/src/sqlite/copy-file',
  'libs/store/src/sqlite/integrity',
  'test/support/own-addresses',
]
/** What programs read or run as it is written. */
const files = ['package.json', 'libs/store/src/projections', 'libs/audit/verify.mjs', 'libs/audit/verify.html']

/**
 * Bundles the programs with all packages they import. A process then starts with less than half of the processor time that
 * `dist` needs, most of which goes into finding thousands of files.
 * @param folder where the bundle is written
 * @param place where it is run: the addresses of files beside a source are written into the bundle
 */
export const bundleProgram = async (root: string, folder: string, place: string): Promise<void> => {
  const addresses: Plugin = {
    name: 'addresses-as-in-dist',
    transform: {
      filter: { id: /\/(apps|libs)\/.*\.ts$/, code: 'import.meta.url' },
      handler: (code, id) => {
        const built = join(place, 'dist', relative(root, id)).replace(/ts$/, 'js')
        return code.replace(/(?<=new URL\([^)]*)import\.meta\.url/g, JSON.stringify(`file://${built}`))
      },
    },
  }
  await build({
    configFile: false,
    root,
    logLevel: 'warn',
    resolve: { conditions },
    // Packages of Nest require these by name too, and what decorators say is kept in one copy.
    ssr: { noExternal: true, external: ['class-transformer', 'class-validator'], resolve: { conditions } },
    plugins: [addresses],
    build: {
      ssr: true,
      target: 'node24',
      outDir: join(folder, 'dist'),
      emptyOutDir: false,
      rolldownOptions: {
        input: Object.fromEntries(entries.map((name) => [name, `${name}.ts`])),
        output: { entryFileNames: '[name].js', chunkFileNames: 'chunks/[name]-[hash].js' },
      },
    },
  })
  for (const name of files) {
    await cp(join(root, name), join(folder, name === 'package.json' ? '' : 'dist', name), { recursive: true })
  }
  // What is found by name at run time: documents, and the files of Swagger UI.
  for (const name of ['docs', 'node_modules']) {
    await symlink(join(root, name), join(folder, name))
  }
}
