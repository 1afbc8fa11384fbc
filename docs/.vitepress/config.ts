import { readFileSync } from 'node:fs'

/** The sidebar repeats the sections and links of the index page, so there is only one list to maintain. */
const sidebar = readFileSync(new URL('../README.md', import.meta.url), 'utf8')
  .split(/^## /m)
  .slice(1)
  .map((section) => {
    const title = section.split(/\r?\n/)[0]!
    const items = [...section.matchAll(/\[([^\]]+)\]\(([\w/-]+)\.md\)/g)].map(([, text, page]) => ({ text, link: `/${page}` }))
    return { text: title, items, collapsed: ['Reference', 'Decisions'].includes(title) }
  })
  .filter(({ items }) => items.length > 0)

/** `npm run docs` downloads VitePress and builds the site with this configuration. The build fails if a link is broken. */
export default {
  title: 'Room Ledger',
  description: 'A verifiable record of who owned each live-streaming room, who changed it, when, and why',
  cacheDir: '../node_modules/.cache/vitepress',
  rewrites: { 'README.md': 'index.md' },
  themeConfig: {
    sidebar,
    search: { provider: 'local' },
  },
}
