import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { defineConfig } from 'vitepress'

/** In the order in which a newcomer needs them. */
const parts = { tutorial: 'Begin', 'how-to': 'How to', reference: 'Look up', explanation: 'Understand', adr: 'Decisions' }

/** Each page stands in the sidebar under its own title, so there is no list to keep. */
const pagesOf = (part: string) =>
  readdirSync(new URL(`../${part}/`, import.meta.url))
    .filter((file) => file.endsWith('.md'))
    .map((file) => ({
      text: /^# (.+)/.exec(readFileSync(new URL(`../${part}/${file}`, import.meta.url), 'utf8'))![1]!,
      link: `/${part}/${file.replace(/\.md$/, '')}`,
    }))

/** Pages that were released, and where their content is: links to them keep working. */
const moved = {
  'adr/003-projection-output-in-its-own-file': 'adr/003-projections-run-when-they-are-read',
  'adr/012-exports-that-name-their-wounds': 'adr/012-sealed-exports',
  'explanation/scale': 'reference/performance',
  'how-to/adopt-existing-rooms': 'how-to/complete-the-record',
  'how-to/backfill-callbacks': 'how-to/complete-the-record',
  'how-to/connect-to-tencent-cloud': 'how-to/go-to-production',
  'how-to/decide-on-missing-rooms': 'how-to/complete-the-record',
  'how-to/look-for-anomalies': 'reference/anomalies',
  'how-to/mend-a-damaged-store': 'how-to/repair-a-damaged-store',
  'how-to/replay-a-day': 'how-to/receive-webhooks',
  'how-to/run-the-chaos-suites': 'explanation/architecture',
}

/** `npm run docs`. Fails where a link leads nowhere. */
export default defineConfig({
  title: 'Room Ledger',
  description: 'Who owned a live-streaming room, what it looked like, who changed it, when, and why',
  cacheDir: '../node_modules/.cache/vitepress',
  rewrites: { 'README.md': 'index.md' },
  buildEnd: ({ outDir }) => {
    for (const [from, to] of Object.entries(moved)) {
      writeFileSync(join(outDir, `${from}.html`), `<!doctype html><meta http-equiv="refresh" content="0; url=../${to}.html">`)
    }
  },
  themeConfig: {
    sidebar: Object.entries(parts).map(([part, text]) => ({ text, items: pagesOf(part), collapsed: part === 'adr' })),
    search: { provider: 'local' },
  },
})
