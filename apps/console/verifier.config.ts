import { hash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { defineConfig, type Plugin } from 'vite'

const source = join(import.meta.dirname, 'src/verifying')
const read = (name: string): string => readFileSync(join(source, name), 'utf8')
const licenses = ['@exodus/bytes', '@noble/ed25519', '@noble/hashes', 'safe-stable-stringify']
  .map((name) => `${name}:\n${readFileSync(`node_modules/${name}/LICENSE`, 'utf8')}`)
  .join('\n')

/** Inlines the script and styles into the page. Adds a CSP that allows only this inline content and blocks all connections. */
const singleFilePage: Plugin = {
  name: 'single-file-page',
  generateBundle(_, bundle) {
    const script = bundle['verify.js']
    if (script?.type !== 'chunk') {
      throw new Error('The bundle does not contain verify.js.')
    }
    delete bundle['verify.js']
    const style = read('page.css') + read('report.css')
    const cspHash = (text: string): string => `'sha256-${hash('sha256', text, 'base64')}'`
    const policy = `default-src 'none'; script-src ${cspHash(script.code)}; style-src ${cspHash(style)}; base-uri 'none'; form-action 'none'`
    const page = read('page.html')
      .replace('<!-- policy -->', () => `<meta http-equiv="Content-Security-Policy" content="${policy}">`)
      .replace('  </head>', () => `    <style>${style}</style>\n  </head>`)
      .replace('  </body>', () => `    <script>${script.code}</script>\n  </body>`)
    this.emitFile({ type: 'asset', fileName: 'verify.html', source: page })
  },
}

/** `npm run verifier` uses this config to build the console's verifier as a single HTML file that opens from disk. */
export default defineConfig({
  root: import.meta.dirname,
  logLevel: 'warn',
  resolve: { conditions: ['source', 'browser', 'import', 'default'] },
  plugins: [singleFilePage],
  build: {
    target: 'es2022',
    minify: false,
    outDir: '../../libs/audit',
    emptyOutDir: false,
    copyPublicDir: false,
    rolldownOptions: {
      // The entry point of safe-stable-stringify reads a global that another of its modules sets.
      treeshake: { moduleSideEffects: (id) => id.includes('/safe-stable-stringify/') },
      input: join(source, 'page.ts'),
      output: { format: 'iife', entryFileNames: 'verify.js', footer: `/*\nThis file bundles the following packages.\n\n${licenses}*/\n` },
    },
  },
})
