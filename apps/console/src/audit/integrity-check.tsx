import { useQuery } from '@tanstack/react-query'
import {
  decodeStrictBase64,
  verifyConsistencyProof,
  collectTrustedKeys,
  verifyCheckpoint,
  parseNoteVerifier,
  type Checkpoint,
} from '#audit/proofs'
import { apiClient, type Schemas } from '../api/client.js'
import { Button, Notice } from '../components/page.js'
import { usePageStrings, useTimeFormat, useUiStrings } from '../preferences/preferences.js'
import { auditPageTexts } from '../texts/audit-pages.js'
import { useRestores } from './restores.js'

/** Returns the polling interval. Polling stops once the first checkpoint exists, because every request adds an access log entry. */
const pollUntilSigned = ({ state }: { readonly state: { readonly data?: IntegrityResult | undefined } }) =>
  state.data?.status === 'none' && 10_000

/** Opening another audit page repeats the check if the last one is over a minute old. */
export const useIntegrityCheck = () =>
  useQuery({
    queryKey: ['log'],
    queryFn: checkIntegrity,
    staleTime: 60_000,
    refetchOnWindowFocus: false,
    refetchOnReconnect: false,
    refetchInterval: pollUntilSigned,
  })

/** Warns if the ledger's history has been altered since the last visit. */
export const IntegrityAlert = () => {
  const texts = usePageStrings(auditPageTexts).audit
  const status = useIntegrityCheck().data?.status
  if (status !== 'altered' && status !== 'unsigned') {
    return null
  }
  return (
    <Notice role="alert" title={texts[status]}>
      {texts.alteredDetail}
      {status === 'altered' && <RestoreSinceLastVisit />}
    </Notice>
  )
}

/**
 * Shows who acknowledged a backup restore, if that restore explains why the ledger no longer matches the checkpoint saved in this browser.
 * The user can then choose to trust the current checkpoint.
 */
const RestoreSinceLastVisit = () => {
  const { restores: texts, actor } = useUiStrings()
  const formatTime = useTimeFormat()
  const { data, refetch } = useIntegrityCheck()
  const stored = readStoredCheckpoint()
  const restore = useRestores().find(({ acknowledgedAt }) => stored && acknowledgedAt > stored.createdAt)
  if (!stored || !restore || data?.status !== 'altered') {
    return null
  }
  const trustCurrent = () => {
    storeCheckpoint(stored.vkey, data.last)
    void refetch()
  }
  return (
    <>
      <span className="line">{texts.sinceLastVisit(actor.requester(restore.acknowledgedBy), formatTime(restore.acknowledgedAt))}</span>
      <Button label={texts.trustCurrent} onClick={trustCurrent} />
    </>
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

export type IntegrityResult =
  | { readonly status: 'none' }
  | { readonly status: 'consistent'; readonly last: Schemas['ListedCheckpoint']; readonly comparedWith: StoredCheckpoint }
  /** The status is `first` on the first visit, when this browser has no saved checkpoint to compare against. */
  | { readonly status: 'first' | 'altered' | 'unsigned'; readonly last: Schemas['ListedCheckpoint'] }

const storageKey = 'checkpoint'

const storeCheckpoint = (vkey: string, { note, createdAt }: Schemas['ListedCheckpoint']): void =>
  localStorage.setItem(storageKey, JSON.stringify({ vkey, note, createdAt } satisfies StoredCheckpoint))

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
  storeCheckpoint(vkey, last)
  return stored ? { status: 'consistent', last, comparedWith: stored } : { status: 'first', last }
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
