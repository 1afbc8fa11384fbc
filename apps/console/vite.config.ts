import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { brotliCompressSync, gzipSync } from 'node:zlib'
import { defineConfig, type Plugin } from 'vite'

const outDir = join(import.meta.dirname, '../../dist/apps/console')
const libsDir = join(import.meta.dirname, '../../libs')

/** Compresses the files once at build time, so that the service can send them without compressing on each request. */
const precompress: Plugin = {
  name: 'precompress',
  apply: 'build',
  closeBundle: () => {
    for (const { parentPath, name } of readdirSync(outDir, { recursive: true, withFileTypes: true })) {
      if (!/\.(js|css|svg|html)$/.test(name)) {
        continue
      }
      const file = join(parentPath, name)
      const content = readFileSync(file)
      writeFileSync(`${file}.br`, brotliCompressSync(content))
      writeFileSync(`${file}.gz`, gzipSync(content, { level: 9 }))
    }
  },
}

/** The running service that `npm run console` proxies API requests to. */
const service = `http://127.0.0.1:${process.env['PORT'] ?? 3000}`

/** `npm run build` builds the console along with the service. `npm run console` starts a dev server that proxies to the service. */
export default defineConfig(({ command }) => ({
  root: import.meta.dirname,
  plugins: [precompress],
  // Resolve `#room` and the other subpath imports to their TypeScript sources.
  resolve: { conditions: ['source', 'browser', 'import', 'default'] },
  build: {
    outDir,
    emptyOutDir: true,
    target: 'es2022',
    assetsInlineLimit: 0,
    reportCompressedSize: false,
    // In kB. The entry chunk has React, the router, and the texts in both languages, which every page needs.
    chunkSizeWarningLimit: 600,
    rolldownOptions: {
      // Importing one function of a library must not add the constants of all its other files.
      treeshake: { moduleSideEffects: (id) => !id.startsWith(libsDir) },
      // Shared components and icons compress better in one chunk. The `app` group keeps what the first page imports out of that chunk.
      output: {
        codeSplitting: {
          groups: [
            { name: 'app', tags: ['$initial'] },
            { name: 'components', test: /lucide-react|console.src.components./, minShareCount: 2 },
          ],
        },
      },
      // Ignore warnings about "use client" directives, which matter only for server-side rendering.
      onLog: (level, log, report) => void (log.code === 'MODULE_LEVEL_DIRECTIVE' || report(level, log)),
    },
  },
  server: { proxy: { '^/(v1|session|health/(live|ready)|metrics|docs|openapi|schemas|problems|verify)': service } },
  // The HTML is served at many paths, so it uses root-relative URLs, to which the service adds the base path. Assets refer to
  // each other by relative URL, so they work under any base path.
  experimental: { renderBuiltUrl: (filename, { hostType }) => (hostType === 'html' ? `/${filename}` : { relative: true }) },
  logLevel: command === 'build' ? 'warn' : 'info',
}))
