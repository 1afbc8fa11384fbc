import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import {
  decodeStrictBase64,
  verifyConsistencyProof,
  collectTrustedKeys,
  verifyCheckpoint,
  parseNoteVerifier,
  type Checkpoint,
} from '#audit/verify'
import { withBasePath, apiClient, type Schemas } from '../api/client.js'
import { downloadText } from '../components/download.js'
import { Button, QueryResult, Notice, Section } from '../components/page.js'
import { useUiStrings, useTimeFormat } from '../preferences/preferences.js'

/** Returns the polling interval. Polling stops once the first checkpoint exists, because every request adds an access log entry. */
const pollUntilSigned = ({ state }: { readonly state: { readonly data?: IntegrityResult | undefined } }) =>
  state.data?.status === 'none' && 10_000

/** Shows whether the ledger's history has been altered since the last visit, and offers the files for verifying exports offline. */
export const LedgerIntegrity = () => {
  const texts = useUiStrings().audit
  // Read the stored checkpoint before the integrity check replaces it with a newer one.
  const [stored] = useState(readStoredCheckpoint)
  const check = useQuery({ queryKey: ['log'], queryFn: checkIntegrity, staleTime: Infinity, refetchInterval: pollUntilSigned })
  const note = check.data && 'last' in check.data && check.data.last.note
  return (
    <Section
      title={texts.integrity}
      actions={
        <>
          <span className="quiet">{texts.download}:</span>
          <a href={withBasePath('/v1/audit/public-key?format=vkey')} download="key.txt">
            {texts.key}
          </a>
          {note && <Button kind="plain" label={texts.checkpoint} onClick={() => downloadText('checkpoint.txt', 'text/plain', note)} />}
          <a href={withBasePath('/verify.html')} download="verify.html">
            {texts.verifier}
          </a>
        </>
      }
    >
      <QueryResult query={check}>{(verdict) => <IntegrityMessage verdict={verdict} storedAt={stored?.createdAt} />}</QueryResult>
    </Section>
  )
}

const IntegrityMessage = ({ verdict, storedAt: stored }: { readonly verdict: IntegrityResult; readonly storedAt: string | undefined }) => {
  const texts = useUiStrings().audit
  const formatTime = useTimeFormat()
  if (verdict.status === 'none') {
    return <p>{texts.noCheckpoint}</p>
  }
  const { size, createdAt } = verdict.last
  const signed = texts.latestCheckpoint(size, formatTime(createdAt))
  if (verdict.status === 'consistent') {
    return <p className="answer">{texts.consistent(signed, formatTime(stored ?? createdAt))}</p>
  }
  if (verdict.status === 'first') {
    return <p className="answer">{texts.firstVisit(signed)}</p>
  }
  return (
    <Notice role="alert" title={texts[verdict.status]}>
      {texts.alteredDetail}
    </Notice>
  )
}

/** The checkpoint that this browser saved on its last visit. The service's latest checkpoint is verified against it. */
interface StoredCheckpoint {
  /** The verifier key that this browser has trusted since its first visit. */
  readonly vkey: string
  readonly note: string
  /** The checkpoint's creation time as listed by the service, in RFC 3339 format. */
  readonly createdAt: string
}

type IntegrityResult =
  | { readonly status: 'none' }
  /** The status is `first` on the first visit, when this browser has no saved checkpoint to compare against. */
  | { readonly status: 'consistent' | 'first' | 'altered' | 'unsigned'; readonly last: Schemas['ListedCheckpoint'] }

const storageKey = 'checkpoint'

const readStoredCheckpoint = (): StoredCheckpoint | undefined => {
  try {
    return JSON.parse(localStorage.getItem(storageKey) ?? 'null') ?? undefined
  } catch {
    return undefined
  }
}

/**
 * Checks that the latest checkpoint is signed by the key that this browser trusts, and that the ledger has only been appended to since
 * the last visit. If both checks pass, the latest checkpoint replaces the stored one.
 */
const checkIntegrity = async (): Promise<IntegrityResult> => {
  const stored = readStoredCheckpoint()
  const [checkpoints, keys] = await Promise.all([
    apiClient.GET('/v1/audit/checkpoints', { params: { query: { limit: 1 } } }),
    apiClient.GET('/v1/audit/public-keys'),
  ])
  if (checkpoints.error ?? keys.error) {
    throw checkpoints.error ?? keys.error
  }
  const last = checkpoints.data?.items[0]
  if (!last) {
    return { status: 'none' }
  }

  const items = keys.data?.items ?? []
  const vkey = stored?.vkey ?? items.find(({ current }) => current)?.vkey ?? ''
  const trusted = parseNoteVerifier(vkey)
  const statements = items.flatMap(({ statement }) => statement ?? [])
  const verifiers = trusted.ok ? collectTrustedKeys(trusted.verifier, statements).map(({ verifier }) => verifier) : []
  const opened = verifyCheckpoint(last.note, verifiers)
  if (!opened.ok) {
    return { status: 'unsigned', last }
  }
  const older = stored && verifyCheckpoint(stored.note, verifiers)
  if (older && !(older.ok && (await isPrefixOf(older.checkpoint, opened.checkpoint)))) {
    return { status: 'altered', last }
  }
  localStorage.setItem(storageKey, JSON.stringify({ vkey, note: last.note, createdAt: last.createdAt } satisfies StoredCheckpoint))
  return { status: stored ? 'consistent' : 'first', last }
}

const isPrefixOf = async (from: Checkpoint, to: Checkpoint): Promise<boolean> => {
  if (from.origin !== to.origin || from.size > to.size) {
    return false
  }
  const { data, error } = await apiClient.GET('/v1/audit/proofs/consistency', { params: { query: { from: from.size, to: to.size } } })
  if (!data) {
    throw error
  }
  const proof = data.proof.map((hash) => decodeStrictBase64(hash) ?? new Uint8Array())
  return verifyConsistencyProof({ from: from.size, to: to.size, fromRoot: from.root, toRoot: to.root, proof })
}
