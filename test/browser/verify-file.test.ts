import { once } from 'node:events'
import { createWriteStream } from 'node:fs'
import { mkdtemp, rm, utimes, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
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
  withErasure,
} from '../../libs/audit/test/export/support/export-fixture.js'
import { chineseMessages } from '../../apps/console/src/verifying/chinese.js'
import { englishMessages, describeVerdict, formatVerifierMessage, writeNdjson } from '#audit/export'
import { needing, pathOf } from '../support/needing.js'
import { startBrowser, type TestBrowser } from './browser.js'

const root = 'apps/console/test/verifying-page'
const ledger = createFakeLedger(buildEvents(30))
const keys = [getVerifierString(ledger.signer)]

/** What the page says of a file: see `main.ts` there. */
interface Said {
  readonly is: string
  readonly english: readonly string[]
  readonly chinese: readonly string[]
  readonly progress: readonly number[]
  readonly took: number
  readonly maxTask: number
}

/** Lines, counted from 1 as the sentences do. */
const alter = (text: string, change: (lines: string[]) => void): string => {
  const lines = ['', ...text.split('\n')]
  change(lines)
  return lines.slice(1).join('\n')
}

it('given each sentence of the verifier, then the Chinese one names no value that the English one lacks', () => {
  const unknown = Object.entries(chineseMessages).flatMap(([code, text]) =>
    (text.match(/\{\w+\}/g) ?? []).filter((value) => !englishMessages[code as keyof typeof englishMessages].includes(value)),
  )
  expect(unknown).toEqual([])
})

needing(['chromium'], 'verifying an export in a browser', () => {
  describe('an export in the browser of an auditor', () => {
    let folder: string
    let server: PreviewServer
    let browser: TestBrowser
    let page: Page
    const verify = async (file: string, trusted: object = {}, abortAt?: number): Promise<Said> => {
      await page.setInputFiles('input', file)
      return verifyChosen(trusted, abortAt)
    }
    const verifyChosen = (trusted: object = {}, abortAt?: number): Promise<Said> =>
      page.evaluate(
        ([trusted, abortAt]) =>
          (globalThis as unknown as { verifyChosen: (...given: unknown[]) => Promise<Said> }).verifyChosen(trusted, abortAt),
        [{ keys, ...trusted }, abortAt] as const,
      )
    const verifyText = async (text: string, trusted?: object, name = 'export.ndjson'): Promise<Said> => {
      await writeFile(join(folder, name), text)
      return verify(join(folder, name), trusted)
    }

    beforeAll(async () => {
      folder = await mkdtemp(join(tmpdir(), 'room-ledger-verifying-'))
      const outDir = join(folder, 'page')
      const shared = { configFile: false, root, logLevel: 'warn' } as const
      await build({ ...shared, resolve: { conditions: ['source', 'browser', 'import', 'default'] }, build: { outDir, emptyOutDir: true } })
      // As strict as the service, which serves the console.
      const headers = { 'Content-Security-Policy': "default-src 'self'" }
      server = await preview({ ...shared, build: { outDir }, preview: { host: '127.0.0.1', port: 0, headers } })
      browser = await startBrowser(pathOf('chromium')!)
      page = await browser.open()
      await page.goto(server.resolvedUrls!.local[0]!)
      await page.waitForFunction('globalThis.verifyChosen')
    })
    afterAll(async () => {
      await browser.close()
      await server.close()
      await rm(folder, { recursive: true })
    })

    it('given what the ledger wrote, then it is verified, in English and in Chinese', async () => {
      expect(await verifyText(await ledger.export())).toMatchObject({
        is: 'verified',
        english: ['Verified: 30 events, all of the ledger ledger.example/1 at 30 events.', expect.stringMatching(/^Root /)],
        chinese: ['已验证：30 个事件，即账本 ledger.example/1 在 30 个事件时的全部内容。', expect.stringMatching(/^根哈希 /)],
      })
    })

    it.each<[string, (lines: string[]) => void, RegExp]>([
      [
        'altered',
        (lines) => void (lines[7] = lines[7]!.replace('account-6', 'account-7')),
        /^Line 7 \(event .*\) was altered: its content/,
      ],
      ['removed', (lines) => void lines.splice(9, 1), /^Before line 9 an event was removed/],
      ['inserted', (lines) => void lines.splice(9, 0, lines[20]!), /^Line 9 was inserted/],
      ['moved', (lines) => void lines.splice(25, 0, ...lines.splice(5, 1)), /^Line 5 was moved/],
    ])('given an event that was %s, then it is named, as by the command', async (_, change, sentence) => {
      const text = alter(await ledger.export(), change)
      const { is, english } = await verifyText(text)
      expect(is).toBe('not-verified')
      expect(english).toContainEqual(expect.stringMatching(sentence))
      expect(english).toEqual(describeVerdict(await ledger.verify(text)).map((said) => formatVerifierMessage(said)))
    })

    it('given erased events, then it says how many, and when', async () => {
      const erased = createFakeLedger(
        withErasure(buildEvents(30), ({ revision }) => revision < 2),
        ledger.signer,
      )
      const { is, english, chinese } = await verifyText(await erased.export())
      expect([is, english.at(-1), chinese.at(-1)]).toEqual([
        'verified',
        '6 events were erased on 2026-03-01.',
        '2026-03-01 删除了 6 个事件的内容。',
      ])
    })

    it('given a filtered export, then it says that completeness is not proved', async () => {
      const { is, english } = await verifyText(await ledger.export({ roomId: 'r1' }), { checkpoint: ledger.checkpoint(4) })
      expect(is).toBe('verified')
      expect(english.join('\n')).toContain('but not that no other event fits the filter')
    })

    it('given an export without a seal, then it is verified only when that is allowed', async () => {
      const text = await ledger.export({}, { sealed: false })
      expect(await verifyText(text)).toMatchObject({ is: 'not-verified', english: [/./, expect.stringContaining('has no seal')] })
      expect(await verifyText(text, { allowUnsealed: true })).toMatchObject({ is: 'verified' })
    })

    it('given the key of another ledger, or none, then it says so', async () => {
      const text = await ledger.export()
      const other = getVerifierString(createSigner(generateKey()))
      expect((await verifyText(text, { keys: [other] })).english[1]).toMatch(/checkpoint in line 32 is not signed by the key given/)
      expect(await verifyText(text, { keys: [other, ...keys] })).toMatchObject({ is: 'verified' })
      expect(await verifyText(text, { keys: ['nonsense'] })).toMatchObject({
        is: 'invalid-key',
        english: [expect.stringContaining('neither PEM')],
      })
      expect(await verifyText(text, { rotations: 'nonsense' })).toMatchObject({ is: 'invalid-rotations' })
    })

    it('given a CSV, an empty file or a part of an export, then each has its own sentence', async () => {
      const csv = await verifyText('index,eventId\r\n0,a\r\n', {}, 'all.csv')
      expect(csv).toMatchObject({ is: 'not-an-export', english: [expect.stringMatching(/^all\.csv is no NDJSON export/)] })
      const text = await ledger.export()
      for (const part of ['', text.slice(0, text.length / 2)]) {
        expect(await verifyText(part)).toMatchObject({
          is: 'not-verified',
          english: expect.arrayContaining([expect.stringContaining('was cut off')]),
        })
      }
    })

    it('given a file that was altered since it was chosen, then it asks for it again', async () => {
      const file = join(folder, 'chosen.ndjson')
      await writeFile(file, await ledger.export())
      const written = new Date('2026-01-01')
      await utimes(file, written, written)
      await page.setInputFiles('input', file)
      // Chromium looks at the file when it is first asked about it: from then on it notices a change.
      expect(await page.evaluate(`document.querySelector('input').files[0].lastModified`)).toBe(written.getTime())
      await writeFile(file, 'something else')
      expect(await verifyChosen()).toMatchObject({ is: 'unreadable', english: ['chosen.ndjson cannot be read. Choose it again.'] })
    })

    it('given a defect of the verifier, then the page learns of it', async () => {
      await expect(verifyText('', { keys: null })).rejects.toThrow('TypeError')
    })

    describe('of 20 MB', () => {
      const file = (): string => join(folder, 'large.ndjson')
      const large = createFakeLedger(buildEvents(35_000, 100))
      const trusted = { keys: [getVerifierString(large.signer)] }
      beforeAll(async () => {
        const out = createWriteStream(file())
        const checkpoint = { size: large.size, origin: large.signer.name, note: large.checkpoint() }
        for await (const line of writeNdjson(large, { filter: {}, checkpoint, signer: large.signer })) {
          out.write(line)
        }
        await once(out.end(), 'finish')
      })

      it('then it is verified while the page still answers, and its progress shows', async () => {
        const { is, progress, maxTask } = await verify(file(), trusted)
        expect(is).toBe('verified')
        expect(maxTask).toBeLessThan(100)
        expect(progress.length).toBeGreaterThan(10)
        expect(progress).toEqual(progress.toSorted((a, b) => a - b))
      })

      it('when the reader leaves, then it ends', async () => {
        await expect(verify(file(), trusted, 1)).rejects.toThrow('the reader has left')
        await expect.poll(() => page.workers().length).toBe(0)
      })
    })
  })
})
