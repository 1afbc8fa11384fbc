import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { brotliCompressSync, gzipSync } from 'node:zlib'
import { defineConfig, type Plugin } from 'vite'

const outDir = join(import.meta.dirname, '../../dist/apps/console')

/** The service sends files as they lie there: compressing them once, here, spares it the work. */
const compressed: Plugin = {
  name: 'compressed',
  apply: 'build',
  closeBundle: () => {
    for (const { parentPath, name } of readdirSync(outDir, { recursive: true, withFileTypes: true })) {
      if (!/\.(js|css|svg|html)$/.test(name)) {
        continue
      }
      const file = join(parentPath, name)
      const content = readFileSync(file)
      writeFileSync(`${file}.br`, brotliCompressSync(content))
      writeFileSync(`${file}.gz`, gzipSync(content))
    }
  },
}

/** Where a service runs for `npm run console`. */
const service = `http://127.0.0.1:${process.env['PORT'] ?? 3000}`

/** `npm run build` builds the console with the service. `npm run console` serves it as it is written, in front of a running service. */
export default defineConfig(({ command }) => ({
  root: import.meta.dirname,
  plugins: [compressed],
  // `#room` and the like: as TypeScript.
  resolve: { conditions: ['source', 'browser', 'import', 'default'] },
  build: {
    outDir,
    emptyOutDir: true,
    target: 'es2022',
    assetsInlineLimit: 0,
    reportCompressedSize: false,
    // Marks for servers that render React, which there is none of here.
    rolldownOptions: { onLog: (level, log, report) => void (log.code === 'MODULE_LEVEL_DIRECTIVE' || report(level, log)) },
  },
  server: { proxy: { '^/(v1|session|health/(live|ready)|metrics|docs|openapi|schemas|problems|verify)': service } },
  // The page stands at many addresses and names its files from the root, which the service may move; those find each other wherever they are.
  experimental: { renderBuiltUrl: (filename, { hostType }) => (hostType === 'html' ? `/${filename}` : { relative: true }) },
  logLevel: command === 'build' ? 'warn' : 'info',
}))
