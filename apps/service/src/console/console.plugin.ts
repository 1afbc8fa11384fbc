import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import files from '@fastify/static'
import type { FastifyPluginAsync, onRequestHookHandler } from 'fastify'
import { consoleHeaders } from '#platform'

/** Addresses that the console has pages for, which it tells apart itself. All others stay unknown. */
const pages = [
  '/',
  '/rooms',
  '/rooms/*',
  '/broadcasts',
  '/operations',
  '/operations/*',
  '/callbacks',
  '/webhooks',
  '/webhooks/*',
  '/feed',
  '/audit',
  '/audit/*',
  '/health',
  '/health/production',
  '/accounts/*',
  '/keys',
  '/events/*',
]

/** @returns a reader of the page, whose files are found below the path that a proxy takes off. It is read from the disk once. */
const pageFrom = (folder: string, basePath: string): (() => Promise<string>) => {
  let page: string | undefined
  return async () => (page ??= (await readFile(join(folder, 'index.html'), 'utf8')).replaceAll('="/', `="${basePath}/`))
}

/**
 * Answers a browser with the console where there is nothing, still with 404: the page says so, and leads on. A request to the
 * API, or with a credential of its own, gets a problem.
 */
export const createConsoleNotFoundHook = (folder: string, basePath = ''): onRequestHookHandler => {
  const readPage = pageFrom(folder, basePath)
  return (request, reply, done) => {
    if (!request.is404 || request.method !== 'GET' || request.url.startsWith('/v1/')) {
      return done()
    }
    const { accept, authorization } = request.headers
    if (!accept?.includes('text/html') || authorization !== undefined) {
      return done()
    }
    readPage().then(
      (page) => reply.status(404).headers(consoleHeaders).type('text/html; charset=utf-8').send(page),
      // It has not been built.
      () => done(),
    )
  }
}

/**
 * Serves the console: one page for all of its addresses, and its files, whose names change with their content.
 * @param folder where its build is
 * @param basePath below which browsers reach the service; past its proxy they do without
 */
export const createConsolePlugin =
  (folder: string, basePath = ''): FastifyPluginAsync =>
  async (fastify) => {
    fastify.addHook('onRequest', (_request, reply, done) => {
      void reply.headers(consoleHeaders)
      done()
    })
    for (const path of new Set(['', basePath])) {
      await fastify.register(files, {
        root: join(folder, 'assets'),
        prefix: `${path}/assets/`,
        decorateReply: path === '',
        maxAge: '1y',
        immutable: true,
        preCompressed: true,
        // The pages report a missing build themselves.
        suppressWarning: true,
      })
    }
    const index = join(folder, 'index.html')
    const readPage = pageFrom(folder, basePath)
    for (const url of pages) {
      fastify.get(url, async (_request, reply) => {
        if (!existsSync(index)) {
          return reply.status(404).type('text/plain; charset=utf-8').send('The console has not been built. Run: npm run build\n')
        }
        void reply.header('Cache-Control', 'no-cache')
        if (basePath === '') {
          return reply.sendFile('index.html', folder, { cacheControl: false })
        }
        return reply.type('text/html; charset=utf-8').send(await readPage())
      })
    }
  }
