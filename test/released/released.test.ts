import { execFileSync } from 'node:child_process'
import { createReadStream, existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { createSandbox } from '../../apps/sandbox/src/index.js'
import { startService } from '../../apps/service/src/startup/start.js'
import { readExportLines, createTrustedKeyLookup, verifyExport } from '#audit/export/verify'
import { verifyConsistencyProof } from '#audit/proofs'
import { createLedgerClient } from '#client'
import { SettingsError } from '#platform/settings'
import { compareTexts } from '../../libs/audit/test/export/support/whole-export.js'
import { eventually } from '../support/runner/eventually.js'
import { verifierNode } from '../support/programs/verifier-node.js'
import { findFilesContaining } from '../support/checks/file-search.js'
import { findResponseBreaks, getShape } from './compare.js'
import { backlogRoomId, erasedAccount, expiredRoomId } from './erased-data.js'
import { withoutIntendedDifferences } from './intended-differences.js'
import { buildReleaseSettings } from './release-settings.js'
import { allReleases, lastRelease, serveRelease, unpackRelease } from './releases.js'
import { buildDestroyCallback } from '../support/steps/on-air-steps.js'
import type { RecordedResponse } from './scenario.js'

/** The wrong results that the archives before the last release have recorded. A new difference belongs in `intended-differences.ts`. */
const corrections = [
  // For a change that only a vendor check reveals, the time is a range and the previous owner is unknown.
  /\/owners.*\.(since|until|from) was "[^"]+" and is null$/,
  /\/owners.*\.link was "continuous" and is "gap"$/,
  /\/owners.*\.continuous was true and is false$/,
  // The trail of an ended room counted the gaps after its end.
  /^\/v1\/rooms\/live_erased%3A1\/owners\.answer\.coverageGaps is gone$/,
  // The demo has a broadcast without a known owner. The two accounts that were on air in it had no warning.
  /^\/v1\/broadcasts\/summary.*\.items\[(0|1|2|14)\]\.uncertain was 0 and is 1$/,
  // An update of `notice` counted as a command without a callback. `sortAnomalies` compares the other items.
  /^\/v1\/audit\/anomalies(\?[^.]*)?\.answer\.total\.confirmed-by-reconciliation was [23] and is 1$/,
  /^\/v1\/audit\/anomalies\/open\.answer\.open was (8 and is 6|27 and is 26|29 and is 28|30 and is 29)$/,
  /^\/v1\/rooms\.answer\.items\[3\]\.flags\[0\] is gone$/,
  // Only a command's own callback makes its credit certain.
  /\.attribution was "unique" and is "ambiguous"$/,
  // A request without a credential is not told why a projection stopped.
  /^\/health\/ready\.answer\.(info|details)\.projections\.[\w-]+\.stateReason is gone$/,
  // Anomalies are now sorted newest first, so the first item differs.
  /^\/v1\/audit\/anomalies\?limit=1\.answer\.items\[0\]/,
]
const withoutCorrections = (breaks: readonly string[]): readonly string[] =>
  breaks.filter((difference) => !corrections.some((pattern) => pattern.test(difference)))

/** The first releases were also asked with names and page cursors that are gone. Page cursors stay valid across only one upgrade. */
const releasesWithOtherCursors = ['9db1f1e', '965de60']
const usesRemovedInterface = (release: string, path: string): boolean =>
  releasesWithOtherCursors.includes(release) && /(history|owners|anomalies)\?limit=2&cursor=|new-operator|still-unfit/.test(path)

const releases = allReleases.map(unpackRelease)

it.each(releases.filter(({ home }) => existsSync(join(home, 'evidence.zip'))))(
  'an evidence file from release $release passes verification',
  ({ home }) => {
    expect(execFileSync(verifierNode, ['libs/audit/verify.mjs', join(home, 'evidence.zip')], { encoding: 'utf8' })).toMatch(/^Verified/)
  },
)

it.each(releases.filter(({ home }) => existsSync(join(home, 'backlog'))))(
  'the service drains the inbox and enforces the legal holds of release $release',
  async ({ home }) => {
    const dataDirectory = join(home, 'backlog')
    const sandbox = createSandbox({ stateFile: join(dataDirectory, 'sandbox.json') })
    await sandbox.listen(0)
    onTestFinished(() => sandbox.close())
    const service = await startService({ ...buildReleaseSettings(dataDirectory, sandbox.url), LIVE_RECORD_ON_AIR: 'true' })
    onTestFinished(() => service.stop())
    const ledger = createLedgerClient({ url: service.url, apiKey: readFileSync(join(dataDirectory, 'sandbox-api-key'), 'utf8') })

    await expect
      .poll(async () => (await ledger.listBroadcasts({ roomId: backlogRoomId })).items)
      .toMatchObject([{ seconds: 7200, onAirSeconds: 7199, owners: [{ account: 'emil' }, { account: 'ben' }] }])
    await expect(ledger.eraseAccount({ account: 'carla', reason: 'Request 18' })).rejects.toMatchObject({ type: '/problems/legal-hold' })
  },
)

describe.each(releases)('the service, on a data directory from release $release', ({ release, home, read }) => {
  const { dataDirectory, start, sendRequest } = serveRelease(home)

  it('returns the same data as the old release for the same API requests', async () => {
    // The durations of a live broadcast count up to now, so only their shape is compared. It also overlaps the gap since the
    // fixture was made, once that gap is longer than a brief restart.
    const maskLiveDurations = (_: string, value: Record<string, unknown> | null): unknown =>
      value?.['status'] === 'live'
        ? JSON.parse(
            JSON.stringify(value)
              .replaceAll(/"(seconds|secondsAtLeast|onAirSeconds)":[\d.]+/g, '"$1":0')
              .replaceAll('"overlapsGap":false', '"overlapsGap":true'),
          )
        : value
    // Ignore ports, opaque cursors, the version, the wording of notes and remaining steps, and one renamed anomaly kind.
    const normalize = (value: unknown): unknown =>
      JSON.parse(
        JSON.stringify(value, maskLiveDurations)
          .replaceAll(/http:\/\/127\.0\.0\.1:\d+/g, '')
          .replaceAll(/"(nextCursor|cursor|position|delivered)":"[^"]*"/g, '"$1":"…"')
          .replaceAll(/"(notes|remaining)":\[[^\]]*\]/g, '"$1":[]')
          .replaceAll(/"version":"\d+\.\d+\.\d+"/g, '"version":"…"')
          // The time since the fixture was made is one more gap.
          .replaceAll(/"coverageGaps":\{[^}]*\}/g, (gaps) => gaps.replaceAll(/\d+/g, '0'))
          .replaceAll('"new-operator"', '"operator-new-to-room"'),
      )
    // The release sorted anomalies by room and time.
    const sortAnomalies = ({ status, answer }: Pick<RecordedResponse, 'status' | 'answer'>, path: string): unknown => {
      if (path.split('?')[0] !== '/v1/audit/anomalies') {
        return { status, answer }
      }
      const { items: allItems, ...page } = answer as { readonly items: readonly Record<string, string>[] }
      const items = allItems.filter(
        ({ kind, operation }) => kind !== 'outside-action' && (kind !== 'confirmed-by-reconciliation' || operation !== 'update-room'),
      )
      return { status, answer: { ...page, items: items.toSorted((a, b) => (a.roomId + a.occurredAt < b.roomId + b.occurredAt ? -1 : 1)) } }
    }
    // No release had the anomaly `outside-action`.
    const { answer: outsideActions } = await sendRequest({ method: 'GET', path: '/v1/audit/anomalies?kind=outside-action&reviewed=false' })
    const sendWithoutOutsideActions = async (request) => {
      const response = await sendRequest(request)
      const isCount = request.path === '/v1/audit/anomalies/open'
      return isCount ? { ...response, answer: { ...response.answer, open: response.answer.open - outsideActions.items.length } } : response
    }
    const breaks: string[] = []
    const recorded = read<RecordedResponse[]>('answers.json').filter(({ path }) => !usesRemovedInterface(release, path))
    for (const { status, answer, isPassing, ...request } of recorded) {
      const toComparable = (response: Pick<RecordedResponse, 'status' | 'answer'>) =>
        (isPassing ? getShape : normalize)(sortAnomalies(response, request.path))
      const differences = findResponseBreaks(
        toComparable({ status, answer }),
        toComparable(await sendWithoutOutsideActions(request)),
        request.path,
      )
      breaks.push(...differences.filter((difference) => !isPassing || !/ (was|is) null/.test(difference)))
    }
    expect(withoutIntendedDifferences(release === lastRelease ? breaks : withoutCorrections(breaks))).toEqual([])
  })

  it('reports no stream problems for the events that the old release wrote', async () => {
    const { answer } = await eventually(
      () => sendRequest({ method: 'GET', path: '/v1/status' }),
      (response) => (response.answer as { directory: { lag: number } }).directory.lag === 0,
    )
    expect(answer).toMatchObject({ streamProblems: [] })
  })

  it('does not restore erased accounts or rooms removed by the retention policy', async () => {
    expect((await sendRequest({ method: 'GET', path: `/v1/rooms/live_${erasedAccount}` })).status).toBe(404)
    expect((await sendRequest({ method: 'GET', path: `/v1/rooms/${expiredRoomId}` })).status).toBe(404)
    expect([...findFilesContaining(dataDirectory, erasedAccount), ...findFilesContaining(dataDirectory, expiredRoomId)]).toEqual([])
  })

  it('lists the possible owners at a time when an unreported owner change may have happened', async () => {
    const { items } = (await sendRequest({ method: 'GET', path: '/v1/rooms/show/owners' })).answer as {
      items: { to: string; sinceWithin?: { after: string } }[]
    }
    const { to, sinceWithin } = items.find((item) => item.sinceWithin)!
    const at = new Date(Date.parse(sinceWithin!.after) + 1).toISOString()
    expect((await sendRequest({ method: 'GET', path: `/v1/audit/owner?roomId=show&at=${at}` })).answer).toMatchObject({
      owner: null,
      candidates: ['144115216631667826', to],
      sentence: expect.stringContaining('whom nobody reported'),
    })
  })

  it('honors idempotency keys stored by the old release, but only for the same user', async () => {
    for (const { answer, ...command } of read<RecordedResponse[]>('commands.json')) {
      const { operationId } = answer as { operationId: string }
      expect(await sendRequest(command)).toMatchObject({ status: 200, answer: { operationId } })
      expect((await sendRequest({ ...command, headers: { ...command.headers, 'On-Behalf-Of': 'somebody else' } })).status).toBe(422)
    }
  })

  it('verifies exports made by the old release, and serves a consistency proof for its last checkpoint', async () => {
    const readFixtureFile = (name: string): string => readFileSync(join(home, name), 'utf8')
    const key = createTrustedKeyLookup(readFixtureFile('key.pem'), [], undefined)
    const oldCheckpoint = readFixtureFile('checkpoint.txt')
    for (const name of ['export.ndjson', 'export-of-show.ndjson']) {
      const lines = readExportLines(createReadStream(join(home, name)))
      expect(key.ok && (await verifyExport(lines, { trust: key.trust }))).toMatchObject({ ok: true })
    }
    const [, size, oldRoot] = oldCheckpoint.split('\n')
    const { status, answer } = await sendRequest({ method: 'GET', path: `/v1/audit/proofs/consistency?from=${size}` })
    expect(status).toBe(200)
    const { to, toRoot, proof } = answer as { to: number; toRoot: string; proof: string[] }
    const decodeHash = (hash: string): Buffer => Buffer.from(hash, 'base64')
    const claim = { from: Number(size), to, fromRoot: decodeHash(oldRoot!), toRoot: decodeHash(toRoot), proof: proof.map(decodeHash) }
    expect(verifyConsistencyProof(claim)).toBe(true)
  })

  it("compares cleanly with the old release's exports after an erasure", async () => {
    const readFixtureFile = (name: string): string => readFileSync(join(home, name), 'utf8')
    const { answer: rooms } = await sendRequest({ method: 'GET', path: '/v1/rooms?status=active&limit=100' })
    for (const { roomId } of rooms.items) {
      await sendRequest({ method: 'DELETE', path: `/v1/rooms/${encodeURIComponent(roomId)}` })
      await sendRequest({ method: 'POST', path: `/v1/rooms/${encodeURIComponent(roomId)}/reconcile` })
      // An erasure waits for a missing destroy callback.
      const lines = [JSON.stringify(buildDestroyCallback(roomId, Date.now()))]
      await sendRequest({ method: 'POST', path: '/v1/callbacks/import', body: { lines, erased: [] } })
    }
    const body = { account: 'anna', reason: 'Request 19', mentions: 'replace' }
    const { answer: holds } = await sendRequest({ method: 'GET', path: '/v1/legal-holds?active=true' })
    for (const { holdId } of holds.items) {
      await sendRequest({ method: 'POST', path: `/v1/legal-holds/${holdId}/release`, body: { reason: 'Settled' } })
    }
    await eventually(
      () => sendRequest({ method: 'POST', path: '/v1/erasures', body }),
      ({ status }) => status === 202,
    )
    const { answer } = await sendRequest({ method: 'GET', path: '/v1/audit/export' })
    for (const name of ['export.ndjson', 'export-of-show.ndjson']) {
      const verdict = await compareTexts(readFixtureFile(name), answer, createTrustedKeyLookup(readFixtureFile('key.pem')).trust)
      expect(verdict).toMatchObject({ findings: [], earlier: { erasures: [{ people: ['anna'] }] } })
    }
  })

  it('fails to start instead of creating a second ledger when EVENT_STORE_URL names a file that does not exist', async () => {
    const startupError = await start({ EVENT_STORE_URL: `sqlite:${join(home, 'elsewhere.db')}` }).catch((error: unknown) => error)
    expect(startupError).toBeInstanceOf(SettingsError)
    expect((startupError as Error).message).toMatch(/EVENT_STORE_URL names no ledger yet/)
    expect(existsSync(join(home, 'elsewhere.db'))).toBe(false)
  })
})
