import { once } from 'node:events'
import { createWriteStream } from 'node:fs'
import { mkdtemp, readFile, rm, utimes, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { pathToFileURL } from 'node:url'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { build, preview, type PreviewServer } from 'vite'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import {
  buildEvents,
  createFakeLedger,
  generateKey,
  createSigner,
  getVerifierString,
  listReportLines,
  withErasure,
} from '../../libs/audit/test/export/support/export-fixture.js'
import { createZip } from '../../libs/audit/test/export/support/zip.js'
import { formatVerifierMessage, writeNdjson } from '#audit/export'
import { withRequiredPrograms, findProgramPath } from '../support/runner/required-programs.js'
import { startBrowser, type TestBrowser } from './browser.js'

const root = 'apps/console/test/verifying-page'
const ledger = createFakeLedger(buildEvents(30))
const keys = [getVerifierString(ledger.signer)]

/** The result that the test page returns for a file. See `main.ts` in the test page's directory. */
interface VerificationResult {
  readonly is: string
  readonly english: readonly string[]
  readonly chinese: readonly string[]
  readonly progress: readonly number[]
  readonly maxTask: number
}

/** Edits the lines of an export. Lines are numbered from 1, as in the verifier's messages. */
const editLines = (text: string, change: (lines: string[]) => void): string => {
  const lines = ['', ...text.split('\n')]
  change(lines)
  return lines.slice(1).join('\n')
}

withRequiredPrograms(['chromium'], 'verifying an export in a browser', () => {
  describe('verifying an export in a browser', () => {
    let directory: string
    let server: PreviewServer
    let browser: TestBrowser
    let page: Page
    const verify = async (file: string, trustOptions: object = {}, abortAt?: number): Promise<VerificationResult> => {
      await page.setInputFiles('input', file)
      return verifyChosen(trustOptions, abortAt)
    }
    const verifyChosen = async (trustOptions: object = {}, abortAt?: number): Promise<VerificationResult> => {
      const { verdict, failure, ...measurements } = await page.evaluate(
        (args) => globalThis.verifyChosen(...args),
        [{ keys, ...trustOptions }, abortAt],
      )
      if (failure) {
        return { ...measurements, is: failure.code, english: [formatVerifierMessage(failure)] }
      }
      const is = verdict.ok ? 'verified' : 'not-verified'
      return { ...measurements, is, english: listReportLines(verdict), chinese: listReportLines(verdict, 'zh') }
    }
    const verifyText = async (text: string, trustOptions?: object, name = 'export.ndjson'): Promise<VerificationResult> => {
      await writeFile(join(directory, name), text)
      return verify(join(directory, name), trustOptions)
    }

    beforeAll(async () => {
      directory = await mkdtemp(join(tmpdir(), 'room-ledger-verifying-'))
      const outDir = join(directory, 'page')
      const viteConfig = { configFile: false, root, logLevel: 'warn' } as const
      await build({
        ...viteConfig,
        resolve: { conditions: ['source', 'browser', 'import', 'default'] },
        build: { outDir, emptyOutDir: true },
      })
      // Use a CSP as strict as the one that the service sends with the console.
      const headers = { 'Content-Security-Policy': "default-src 'self'" }
      server = await preview({ ...viteConfig, build: { outDir }, preview: { host: '127.0.0.1', port: 0, headers } })
      browser = await startBrowser(findProgramPath('chromium')!)
      page = await browser.open()
      await page.goto(server.resolvedUrls!.local[0]!)
      await page.waitForFunction('globalThis.verifyChosen')
    })
    afterAll(async () => {
      await browser.close()
      await server.close()
      await rm(directory, { recursive: true })
    })

    it('verifies a genuine export and reports the result in English and Chinese', async () => {
      expect(await verifyText(await ledger.export())).toMatchObject({
        is: 'verified',
        english: expect.arrayContaining([
          'Verified: 30 events. This is the complete ledger ledger.example/1, which had 30 events at the time of the export.',
          expect.stringMatching(/^Root hash: /),
        ]),
        chinese: expect.arrayContaining([
          '已验证：30 个事件。这是账本 ledger.example/1 的完整内容，导出时账本共有 30 个事件。',
          expect.stringMatching(/^根哈希：/),
        ]),
      })
    })

    it.each<[string, (lines: string[]) => void, RegExp]>([
      [
        'altered',
        (lines) => void (lines[7] = lines[7]!.replace('account-6', 'account-7')),
        /^Line 7 \(event .*\) was altered: its content/,
      ],
      ['removed', (lines) => void lines.splice(9, 1), /^An event was removed before line 9 /],
      ['inserted', (lines) => void lines.splice(9, 0, lines[20]!), /^Line 9 was inserted/],
      ['moved', (lines) => void lines.splice(25, 0, ...lines.splice(5, 1)), /^Line 5 was moved/],
    ])('reports the same messages as the CLI when an event was %s', async (_, change, expectedMessage) => {
      const text = editLines(await ledger.export(), change)
      const { is, english } = await verifyText(text)
      expect(is).toBe('not-verified')
      expect(english).toContainEqual(expect.stringMatching(expectedMessage))
      expect(english).toEqual(listReportLines(await ledger.verify(text)))
    })

    it('reports how many events were erased, and when', async () => {
      const erasedLedger = createFakeLedger(
        withErasure(buildEvents(30), ({ revision }) => revision < 2),
        ledger.signer,
      )
      const { is, english, chinese } = await verifyText(await erasedLedger.export())
      expect([is, english, chinese]).toEqual([
        'verified',
        expect.arrayContaining(['6 events were erased on 2026-03-01.']),
        expect.arrayContaining(['2026-03-01 删除了 6 个事件的内容。']),
      ])
    })

    it('warns that a filtered export does not prove completeness', async () => {
      const { is, english } = await verifyText(await ledger.export({ roomId: 'r1' }))
      expect(is).toBe('verified')
      expect(english.join('\n')).toContain('but there is no proof that all matching events are included')
    })

    it('does not verify a filtered export against an earlier checkpoint without a consistency proof', async () => {
      const { is } = await verifyText(await ledger.export({ roomId: 'r1' }), { checkpoint: ledger.checkpoint(4) })
      expect(is).toBe('not-verified')
    })

    it('rejects an export without a closing signature unless allowUnsealed is set', async () => {
      const text = await ledger.export({}, { sealed: false })
      expect(await verifyText(text)).toMatchObject({
        is: 'not-verified',
        english: [expect.stringMatching(/./), expect.stringContaining('has no seal')],
      })
      expect(await verifyText(text, { allowUnsealed: true })).toMatchObject({ is: 'verified' })
    })

    it("reports an error for another ledger's key, an invalid key, or an invalid key rotation", async () => {
      const text = await ledger.export()
      const otherKey = getVerifierString(createSigner(generateKey()))
      expect((await verifyText(text, { keys: [otherKey] })).english[1]).toMatch(/checkpoint on line 32 is not signed by the provided key/)
      expect(await verifyText(text, { keys: [otherKey, ...keys] })).toMatchObject({ is: 'verified' })
      expect(await verifyText(text, { keys: ['nonsense'] })).toMatchObject({
        is: 'invalid-key',
        english: [expect.stringContaining('neither PEM')],
      })
      expect(await verifyText(text, { rotations: 'nonsense' })).toMatchObject({ is: 'invalid-rotations' })
    })

    it('explains why a CSV file, an empty file, or a truncated export cannot be verified', async () => {
      const csv = await verifyText('index,eventId\r\n0,a\r\n', {}, 'all.csv')
      expect(csv).toMatchObject({ is: 'not-an-export', english: [expect.stringMatching(/^all\.csv is not an NDJSON export/)] })
      const text = await ledger.export()
      for (const truncatedText of ['', text.slice(0, text.length / 2)]) {
        expect(await verifyText(truncatedText)).toMatchObject({
          is: 'not-verified',
          english: expect.arrayContaining([expect.stringContaining('was cut off')]),
        })
      }
    })

    it('asks the user to select the file again if it changed after being selected', async () => {
      const file = join(directory, 'chosen.ndjson')
      await writeFile(file, await ledger.export())
      const modifiedAt = new Date('2026-01-01')
      await utimes(file, modifiedAt, modifiedAt)
      await page.setInputFiles('input', file)
      // Chromium snapshots a file when its metadata is first read, and only detects changes made after that.
      expect(await page.evaluate(`document.querySelector('input').files[0].lastModified`)).toBe(modifiedAt.getTime())
      await writeFile(file, 'something else')
      expect(await verifyChosen()).toMatchObject({ is: 'unreadable', english: ['chosen.ndjson cannot be read. Choose it again.'] })
    })

    it('propagates an unexpected verifier error to the page', async () => {
      expect(await verifyText(await ledger.export({ types: ['OwnerChanged'] }), { keys: null })).toMatchObject({
        is: 'cannot-run',
        english: [expect.stringContaining('TypeError')],
      })
    })

    describe('on the offline page', () => {
      const select = async (buffer: Buffer, initScript = '0') => {
        const offlinePage = await browser.open()
        await offlinePage.addInitScript(initScript)
        await offlinePage.goto(pathToFileURL('libs/audit/verify.html').href)
        await offlinePage.getByLabel('Export to verify').setInputFiles({ name: 'attachment', mimeType: 'application/zip', buffer })
        return offlinePage.getByRole('article')
      }
      const createEvidence = async () =>
        createZip({ 'public-key.txt': keys[0]!, 'export.ndjson': await ledger.export({ types: ['OwnerChanged'] }) })

      it('turns a ZIP file into a report with a table, a CSV file, and a translation', async () => {
        const report = await select(await createEvidence())
        expect(await report.innerText()).toMatch(/^Verified[^]*What may be missing[^]*Technical details$/)
        expect(await report.getByRole('row').count()).toBe(31)
        const [download] = await Promise.all([report.page().waitForEvent('download'), report.getByText('Save as CSV').click()])
        expect(await readFile(await download.path(), 'utf8')).toContain(',r2,account-29,account-30,')
        await report.page().getByRole('button', { name: '中文' }).click()
        expect(await report.innerText()).toMatch(/^已验证/)
      })

      it.each([
        ['delete Map.groupBy; delete String.prototype.isWellFormed', /^Verified/],
        ['delete Array.prototype.toSorted', /^The file could not be checked\s+The verifier cannot run/],
        ['delete globalThis.DecompressionStream', /^The file could not be checked[^]*Extract it/],
      ])('does not reject a genuine file after "%s"', async (initScript, expected) => {
        expect(await (await select(await createEvidence(), initScript)).innerText()).toMatch(expected)
      })

      it('asks for the key of a single export', async () => {
        expect(await (await select(Buffer.from(await ledger.export()))).innerText()).toContain('public key is missing')
      })
    })

    describe('with a 20 MB export', () => {
      const getLargeFile = (): string => join(directory, 'large.ndjson')
      const largeLedger = createFakeLedger(buildEvents(35_000, 100))
      const trustOptions = { keys: [getVerifierString(largeLedger.signer)] }
      beforeAll(async () => {
        const output = createWriteStream(getLargeFile())
        const checkpoint = { size: largeLedger.size, origin: largeLedger.signer.name, note: largeLedger.checkpoint() }
        for await (const line of writeNdjson(largeLedger, { filter: {}, checkpoint, signer: largeLedger.signer })) {
          output.write(line)
        }
        await once(output.end(), 'finish')
      })

      it('verifies the export and reports progress without blocking the page', async () => {
        const { is, progress, maxTask } = await verify(getLargeFile(), trustOptions)
        expect(is).toBe('verified')
        expect(maxTask).toBeLessThan(100)
        expect(progress.length).toBeGreaterThan(10)
        expect(progress).toEqual(progress.toSorted((a, b) => a - b))
      })

      it('terminates the worker when verification is canceled', async () => {
        await expect(verify(getLargeFile(), trustOptions, 0)).rejects.toThrow('canceled by the user')
        await expect.poll(() => page.workers().length).toBe(0)
      })
    })
  })
})
