// Lets Node run the sources without a build: `node --conditions=source --import ./test/support/programs/run-typescript.mjs file.ts`.
// Node strips the types itself, so this hook only maps `.js` in relative imports to `.ts`.
import { registerHooks } from 'node:module'

registerHooks({
  resolve: (specifier, context, next) => {
    const isSourceImport = specifier.startsWith('.') && context.parentURL?.endsWith('.ts') && !context.parentURL.includes('/node_modules/')
    return next(isSourceImport ? specifier.replace(/\.js$/, '.ts') : specifier, context)
  },
})
