import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import fastifyStatic from '@fastify/static'
import type { FastifyPluginAsync, onRequestHookHandler } from 'fastify'
import { consoleHeaders } from '#platform'

/** The paths that the console's client-side router handles. All other paths return 404. */
const pagePaths = [
  '/',
  '/overview',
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
  '/coverage',
  '/keys',
  '/events/*',
]

/** Creates a function that returns `index.html` with the base path added to its asset URLs. The file is read only once. */
const createPageReader = (directory: string, basePath: string): (() => Promise<string>) => {
  let page: string | undefined
  return async () => (page ??= (await readFile(join(directory, 'index.html'), 'utf8')).replaceAll('="/', `="${basePath}/`))
}

/**
 * Serves the console with status 404 when a browser opens an unknown path, so that the user sees a helpful page. Requests to the API and
 * requests with an `Authorization` header get problem details instead.
 */
export const createConsoleNotFoundHook = (directory: string, basePath = ''): onRequestHookHandler => {
  const readPage = createPageReader(directory, basePath)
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
      // The console has not been built.
      () => done(),
    )
  }
}

/**
 * Serves the console: `index.html` for every client-side route, and the static assets, whose names contain a content hash.
 * @param directory The console's build output.
 * @param basePath The path prefix added by a reverse proxy. Assets are served with and without this prefix, so direct access also works.
 */
export const createConsolePlugin =
  (directory: string, basePath = ''): FastifyPluginAsync =>
  async (fastify) => {
    fastify.addHook('onRequest', (_request, reply, done) => {
      void reply.headers(consoleHeaders)
      done()
    })
    for (const path of new Set(['', basePath])) {
      await fastify.register(fastifyStatic, {
        root: join(directory, 'assets'),
        prefix: `${path}/assets/`,
        decorateReply: path === '',
        maxAge: '1y',
        immutable: true,
        preCompressed: true,
        // Do not warn about a missing directory. If the console has not been built, the page handler tells the user.
        suppressWarning: true,
      })
    }
    const index = join(directory, 'index.html')
    const readPage = createPageReader(directory, basePath)
    for (const url of pagePaths) {
      fastify.get(url, async (_request, reply) => {
        if (!existsSync(index)) {
          return reply.status(404).type('text/plain; charset=utf-8').send('The console has not been built. Run: npm run build\n')
        }
        void reply.header('Cache-Control', 'no-cache')
        if (basePath === '') {
          return reply.sendFile('index.html', directory, { cacheControl: false })
        }
        return reply.type('text/html; charset=utf-8').send(await readPage())
      })
    }
  }
