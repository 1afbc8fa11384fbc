// Lets Node run the sources without a build: `node --conditions=source --import ./test/support/programs/run-typescript.mjs file.ts`.
import { readFileSync } from 'node:fs'
import { registerHooks } from 'node:module'
import { transformSync } from 'amaro'

const isSource = (url = '') => url.endsWith('.ts') && !url.includes('/node_modules/')

registerHooks({
  resolve: (specifier, context, next) =>
    next(specifier.startsWith('.') && isSource(context.parentURL) ? specifier.replace(/\.js$/, '.ts') : specifier, context),
  // Node only strips types, which is not enough for parameter properties.
  load: (url, context, next) =>
    isSource(url)
      ? { format: 'module', source: transformSync(readFileSync(new URL(url), 'utf8'), { mode: 'transform' }).code, shortCircuit: true }
      : next(url, context),
})
