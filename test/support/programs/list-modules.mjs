// With `node --import list-modules.mjs …`, a program logs every module it loads to the file named by LOADED_MODULES.
// Each line contains the thread ID (0 for the main thread) and the module's URL.
import { appendFileSync } from 'node:fs'
import { registerHooks } from 'node:module'
import { threadId } from 'node:worker_threads'

registerHooks({
  load: (url, context, next) => {
    appendFileSync(process.env['LOADED_MODULES'], `${threadId} ${url}\n`)
    return next(url, context)
  },
})
