import { existsSync, globSync, readFileSync, statSync } from 'node:fs'
import { readdir, readFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { expect, it } from 'vitest'
import { callbackCommands } from '#live-engine'

const documents = globSync(['*.md', '{deploy,docs,test}/**/*.md', 'libs/*/*.md'], { exclude: ['**/node_modules'] })

it('docs/README.md lists every document', async () => {
  const indexPage = await readFile('docs/README.md', 'utf8')
  const pages = (await readdir('docs', { recursive: true })).filter((file) => /^[\w-]+\/.+\.md$/.test(file))
  expect(pages.filter((page) => !indexPage.includes(`(${page})`))).toEqual([])
})

/** Returns the heading anchors of a page, as GitHub and VitePress generate them. */
const listHeadingAnchors = (text: string) =>
  [...text.replaceAll(/^ *```[^]*?^ *```$/gm, '').matchAll(/^#+ (.+)$/gm)].map(([, title]) =>
    title!
      .toLowerCase()
      .replaceAll(/[^\w\s-]/g, '')
      .replaceAll(' ', '-'),
  )

it('the documentation links only to pages and headings that exist', async () => {
  const links = await Promise.all(
    documents.map(async (page) =>
      [...(await readFile(page, 'utf8')).matchAll(/\]\((?!\w+:)([^)#\s]*)#?([^)\s]*)\)/g)].map(([link, path, heading]) => ({
        link: `${page}: ${link}`,
        target: path ? join(dirname(page), path) : page,
        heading,
      })),
    ),
  )
  const brokenLinks = await Promise.all(
    links.flat().map(async ({ link, target, heading }) => {
      const text = await readFile(target, 'utf8').catch(() => undefined)
      return text !== undefined && (!heading || listHeadingAnchors(text).includes(heading)) ? [] : [link]
    }),
  )
  expect(links.flat().length).toBeGreaterThan(200)
  expect(brokenLinks.flat()).toEqual([])
})

it('messages, alerts, and deployment files name only pages and headings that exist', () => {
  const files = globSync(['{apps,libs}/*/src/**', 'deploy/**', '*.yml']).filter((file) => statSync(file).isFile())
  const links = files.flatMap((file) => [...readFileSync(file, 'utf8').matchAll(/(docs\/[\w/-]+\.md)(?:#([\w-]+))?/g)])
  const brokenLinks = links.filter(
    ([, page, heading]) => !existsSync(page) || (heading && !listHeadingAnchors(readFileSync(page, 'utf8')).includes(heading)),
  )

  expect(links.length).toBeGreaterThan(100)
  expect(brokenLinks.map(([link]) => link)).toEqual([])
})

it('the code spans of the documentation name only files and directories that exist', () => {
  const mentions = documents.flatMap((page) =>
    [...readFileSync(page, 'utf8').matchAll(/`((?:\.ci|\.github|apps|bin|deploy|docs|libs|scripts|test)\/[^`\s]*)`/g)].map(([, path]) => ({
      page,
      path,
    })),
  )

  expect(mentions.length).toBeGreaterThan(150)
  // A path can be a pattern, such as `libs/*/test`.
  expect(mentions.filter(({ path }) => globSync(path).length === 0)).toEqual([])
})

it('the architecture page describes every library', async () => {
  const [, table] = (await readFile('docs/explanation/architecture.md', 'utf8')).split('## Libraries')
  const documentedLibraries = [...table!.matchAll(/^\| (`.+?`) \|/gm)].flatMap(([, names]) => names!.replaceAll('`', '').split(', '))
  const libs = (await readdir('libs')).filter((name) => existsSync(join('libs', name, 'src')))
  expect(documentedLibraries.toSorted()).toEqual(libs.toSorted())
})

it.each([
  ['The service', 'apps/service/src'],
  ['The application layer', 'libs/ledger/src'],
  ['The domain', 'libs/room/src'],
  ['The store', 'libs/store/src'],
  ['The store', 'libs/store/src/eventstoredb'],
  ['The room index', 'libs/index/src'],
])('the section "%s" of the architecture page names every directory of %s', async (heading, path) => {
  const section = (await readFile('docs/explanation/architecture.md', 'utf8')).split('\n## ').find((text) => text.startsWith(heading))!
  const directories = (await readdir(path, { withFileTypes: true })).filter((entry) => entry.isDirectory()).map(({ name }) => name)
  expect(directories.filter((name) => !section.includes(`\`${name}\``))).toEqual([])
})

it('the documentation mentions only API routes that exist', async () => {
  const { paths } = JSON.parse(await readFile('docs/openapi.json', 'utf8')) as { paths: Record<string, object> }
  const patterns = Object.keys(paths).map((path) => new RegExp(`^${path.replaceAll('.', '\\.').replaceAll(/\{\w+\}/g, '[^/]+')}$`))
  const pages = (await readdir('docs', { recursive: true })).filter((file) => /^(explanation|how-to|reference|tutorial).+\.md$/.test(file))
  const texts = await Promise.all([...pages.map((page) => join('docs', page)), 'README.md'].map((page) => readFile(page, 'utf8')))
  const calls = texts.flatMap((text) => [...text.matchAll(/\/v1\/[\w/{}$.:-]*[\w}]/g)].map(([call]) => call))
  expect(calls.length).toBeGreaterThan(50)
  expect(calls.filter((call) => !patterns.some((pattern) => pattern.test(call)))).toEqual([])
})

it('docs/how-to/go-to-production.md names every room callback that an operator must enable', async () => {
  const [, section] = (await readFile('docs/how-to/go-to-production.md', 'utf8')).split('## Connect the vendor manually')
  const names = Object.values(callbackCommands).map((command) => command.replace('Live.CallbackAfter', ''))
  expect(names.filter((name) => !section.includes(`\`${name}\``))).toEqual([])
})
