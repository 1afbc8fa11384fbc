import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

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

/** Maps the paths of pages in earlier releases to their replacements, so that old links keep working. */
const redirects = {
  'adr/003-projection-output-in-its-own-file': 'adr/003-on-demand-projections',
  'adr/012-exports-that-name-their-wounds': 'adr/012-sealed-exports',
  'explanation/scale': 'reference/performance',
  'explanation/two-times': 'explanation/facts-and-lives',
  'how-to/adopt-existing-rooms': 'how-to/complete-the-record',
  'how-to/backfill-callbacks': 'how-to/complete-the-record',
  'how-to/connect-to-tencent-cloud': 'how-to/go-to-production',
  'how-to/decide-on-missing-rooms': 'how-to/complete-the-record',
  'how-to/generate-a-client': 'reference/client',
  'how-to/look-for-anomalies': 'reference/anomalies',
  'how-to/mend-a-damaged-store': 'how-to/repair-a-damaged-store',
  'how-to/replay-a-day': 'how-to/receive-webhooks',
  'how-to/run-the-chaos-suites': 'explanation/architecture',
  'how-to/run-with-systemd': 'how-to/go-to-production',
  'reference/on-air': 'how-to/record-time-on-air',
}

/** `npm run docs` downloads VitePress and builds the site with this configuration. The build fails if a link is broken. */
export default {
  title: 'Room Ledger',
  description: 'A verifiable record of who owned each live-streaming room, who changed it, when, and why',
  cacheDir: '../node_modules/.cache/vitepress',
  rewrites: { 'README.md': 'index.md' },
  buildEnd: ({ outDir }: { outDir: string }) => {
    for (const [from, to] of Object.entries(redirects)) {
      writeFileSync(join(outDir, `${from}.html`), `<!doctype html><meta http-equiv="refresh" content="0; url=../${to}.html">`)
    }
  },
  themeConfig: {
    sidebar,
    search: { provider: 'local' },
  },
}
