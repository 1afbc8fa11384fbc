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
import { addressOf, client, type Schemas } from '../api/client.js'
import { download } from '../parts/download.js'
import { Button, Loaded, Notice, Section } from '../parts/page.js'
import { useTexts, useTimeFormat } from '../preferences/preferences.js'

/** Each look stands in the access log, so there are none once a checkpoint is there. */
const untilSigned = ({ state }: { readonly state: { readonly data?: LogVerdict | undefined } }) => state.data?.is === 'none' && 10_000

/** Whether the record is still the one that this browser saw last time, in one sentence; and what proves it elsewhere. */
export const Record = () => {
  const texts = useTexts().audit
  // As it was before the check puts a newer one in its place.
  const [kept] = useState(keptCheckpoint)
  const check = useQuery({ queryKey: ['log'], queryFn: checkLog, staleTime: Infinity, refetchInterval: untilSigned })
  const note = check.data && 'last' in check.data && check.data.last.note
  return (
    <Section
      title={texts.record}
      actions={
        <>
          <span className="quiet">{texts.takeAway}:</span>
          <a href={addressOf('/v1/audit/public-key?format=vkey')} download="key.txt">
            {texts.key}
          </a>
          {note && <Button kind="plain" label={texts.checkpoint} onClick={() => download('checkpoint.txt', 'text/plain', note)} />}
          <a href={addressOf('/verify.html')} download="verify.html">
            {texts.verifier}
          </a>
        </>
      }
    >
      <Loaded query={check}>{(verdict) => <Sentence verdict={verdict} kept={kept?.createdAt} />}</Loaded>
    </Section>
  )
}

const Sentence = ({ verdict, kept }: { readonly verdict: LogVerdict; readonly kept: string | undefined }) => {
  const texts = useTexts().audit
  const time = useTimeFormat()
  if (verdict.is === 'none') {
    return <p>{texts.noCheckpoint}</p>
  }
  const { size, createdAt } = verdict.last
  const signed = texts.signed(size, time(createdAt))
  if (verdict.is === 'consistent') {
    return <p className="answer">{texts.consistent(signed, time(kept ?? createdAt))}</p>
  }
  if (verdict.is === 'first') {
    return <p className="answer">{texts.first(signed)}</p>
  }
  return (
    <Notice role="alert" title={texts[verdict.is]}>
      {texts.alteredDetail}
    </Notice>
  )
}

/** What this browser keeps of its last visit: it did not get it from the service as it is today. */
interface Kept {
  /** The key that it has trusted from the first visit on. */
  readonly vkey: string
  readonly note: string
  /** RFC 3339: when the service listed it. */
  readonly createdAt: string
}

type LogVerdict =
  | { readonly is: 'none' }
  /** `first`: there is nothing to compare with yet. */
  | { readonly is: 'consistent' | 'first' | 'altered' | 'unsigned'; readonly last: Schemas['ListedCheckpoint'] }

const name = 'checkpoint'

const keptCheckpoint = (): Kept | undefined => {
  try {
    return JSON.parse(localStorage.getItem(name) ?? 'null') ?? undefined
  } catch {
    return undefined
  }
}

/**
 * Checks that the ledger's last checkpoint is signed by the key that this browser trusts, and that the ledger at its last visit is
 * the beginning of what it is now. If so, the new checkpoint takes the place of the old one.
 */
const checkLog = async (): Promise<LogVerdict> => {
  const kept = keptCheckpoint()
  const [checkpoints, keys] = await Promise.all([
    client.GET('/v1/audit/checkpoints', { params: { query: { limit: 1 } } }),
    client.GET('/v1/audit/public-keys'),
  ])
  if (checkpoints.error ?? keys.error) {
    throw checkpoints.error ?? keys.error
  }
  const last = checkpoints.data?.items[0]
  if (!last) {
    return { is: 'none' }
  }

  const items = keys.data?.items ?? []
  const vkey = kept?.vkey ?? items.find(({ current }) => current)?.vkey ?? ''
  const trusted = parseNoteVerifier(vkey)
  const statements = items.flatMap(({ statement }) => statement ?? [])
  const verifiers = trusted.ok ? collectTrustedKeys(trusted.verifier, statements).map(({ verifier }) => verifier) : []
  const opened = verifyCheckpoint(last.note, verifiers)
  if (!opened.ok) {
    return { is: 'unsigned', last }
  }
  const older = kept && verifyCheckpoint(kept.note, verifiers)
  if (older && !(older.ok && (await isContinued(older.checkpoint, opened.checkpoint)))) {
    return { is: 'altered', last }
  }
  localStorage.setItem(name, JSON.stringify({ vkey, note: last.note, createdAt: last.createdAt } satisfies Kept))
  return { is: kept ? 'consistent' : 'first', last }
}

const isContinued = async (from: Checkpoint, to: Checkpoint): Promise<boolean> => {
  if (from.origin !== to.origin || from.size > to.size) {
    return false
  }
  const { data, error } = await client.GET('/v1/audit/proofs/consistency', { params: { query: { from: from.size, to: to.size } } })
  if (!data) {
    throw error
  }
  const proof = data.proof.map((hash) => decodeStrictBase64(hash) ?? new Uint8Array())
  return verifyConsistencyProof({ from: from.size, to: to.size, fromRoot: from.root, toRoot: to.root, proof })
}
