import { execFile } from 'node:child_process'
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, it } from 'vitest'

const run = promisify(execFile)

it('the documentation site builds with a sidebar from the index page', async () => {
  const siteDirectory = await mkdtemp(join(tmpdir(), 'room-ledger-site-'))
  try {
    await run('npm', ['run', 'docs', '--', '--outDir', siteDirectory])
    const pages = (await readdir(siteDirectory, { recursive: true })).filter((file) => file.endsWith('.html'))
    expect(pages).toContain('how-to/go-to-production.html')
    const guide = await readFile(join(siteDirectory, 'how-to/go-to-production.html'), 'utf8')
    expect(guide).toMatch(/>Compliance<\/h2>.*?href="\/how-to\/erase-a-person\.html".*?>Install<\/h2>/s)
  } finally {
    await rm(siteDirectory, { recursive: true, force: true })
  }
})
