import { hash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { defineConfig, type Plugin } from 'vite'

const source = join(import.meta.dirname, 'src/verifying')
const read = (name: string): string => readFileSync(join(source, name), 'utf8')
const licences = ['@noble/ed25519', '@noble/hashes', 'safe-stable-stringify']
  .map((name) => `${name}:\n${readFileSync(`node_modules/${name}/LICENSE`, 'utf8')}`)
  .join('\n')

/** Script and style stand in the page, which may run these and connect to nothing. */
const inOnePage: Plugin = {
  name: 'in-one-page',
  generateBundle(_, bundle) {
    const script = bundle['verify.js']
    if (script?.type !== 'chunk') {
      throw new Error('There is no script for the page.')
    }
    delete bundle['verify.js']
    const style = read('page.css')
    const allowed = (text: string): string => `'sha256-${hash('sha256', text, 'base64')}'`
    const policy = `default-src 'none'; script-src ${allowed(script.code)}; style-src ${allowed(style)}; base-uri 'none'; form-action 'none'`
    const page = read('page.html')
      .replace('<!-- policy -->', () => `<meta http-equiv="Content-Security-Policy" content="${policy}">`)
      .replace('  </head>', () => `    <style>${style}</style>\n  </head>`)
      .replace('  </body>', () => `    <script>${script.code}</script>\n  </body>`)
    this.emitFile({ type: 'asset', fileName: 'verify.html', source: page })
  },
}

/** `npm run verifier`: the console's verifier as one page that opens from the disk. */
export default defineConfig({
  root: import.meta.dirname,
  logLevel: 'warn',
  resolve: { conditions: ['source', 'browser', 'import', 'default'] },
  plugins: [inOnePage],
  build: {
    target: 'es2022',
    minify: false,
    outDir: '../../libs/audit',
    emptyOutDir: false,
    copyPublicDir: false,
    rolldownOptions: {
      input: join(source, 'page.ts'),
      output: { format: 'iife', entryFileNames: 'verify.js', footer: `/*\nHolds these packages.\n\n${licences}*/\n` },
    },
  },
})
