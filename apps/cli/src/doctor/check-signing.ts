import { createPublicKey } from 'node:crypto'
import {
  verifyCheckpoint,
  acknowledgeRestoreHint,
  assertSinkRestoreRecorded,
  CheckpointRefusedError,
  inspectAuditLog,
  wasCheckpointLostInRestore,
  parseSinkCheckpoint,
  readLastCheckpoint,
  readRestores,
  toSigningRefusal,
  type SignedTreeHead,
  openCheckpointSink,
  readRegisteredSigningKeys,
  readKeyFile,
  createNoteVerifier,
  type NoteVerifier,
} from '#audit'
import { merkleTreeStreams } from '#ledger'
import type { EventLog } from '#store'
import { checkSinkDirectory, type Settings } from '#platform/settings'
import { runWithTerminalProgress } from '../common/progress.js'
import { createErrorFinding, createNoteFinding, createOkFinding, type DoctorFinding } from './finding.js'

type SigningSettings = Pick<Settings, 'audit' | 'ledgerOrigin'>

const sinkSource = 'the sink'
/** A sink that a copy of the ledger has written to looks the same as the sink of a restored ledger. */
const startedCopyHint =
  'If this ledger was not restored, a started copy of it, as in a restore drill, may have written to the sink. Then acknowledge nothing: stop the copy, set AUDIT_CHECKPOINT_SINK to a new, empty sink, and restart (docs/how-to/back-up-and-restore.md)'

/** Checks that the signing key belongs to this ledger, and that the log matches its checkpoints. Does not write anything. */
export const checkSigning = async (settings: SigningSettings, store: EventLog): Promise<readonly DoctorFinding[]> => {
  const currentKey = (await readRegisteredSigningKeys(store)).at(-1)?.verifier
  return [...(currentKey ? [checkCurrentKey(settings, currentKey)] : []), ...(await checkCheckpoints(settings, store))]
}

/**
 * Compares the log with the checkpoints in the event store and in external storage (the sink). This reads every event, and is safe while
 * the service is running.
 */
export const checkCheckpoints = async ({ audit, ledgerOrigin }: SigningSettings, store: EventLog): Promise<readonly DoctorFinding[]> => {
  const sink = audit.checkpointSink === undefined ? undefined : await checkSink(audit.checkpointSink, audit.s3, ledgerOrigin, store)
  const findings = sink ? await addSinkInspection(sink.finding, audit) : []
  const { problem, head } = await runWithTerminalProgress('Checking audit log', undefined, (advance) =>
    inspectAuditLog(store, merkleTreeStreams, { [sinkSource]: sink?.checkpoint }, advance),
  )
  if (problem !== undefined) {
    const remedy = problem.startsWith(sinkSource) ? `${startedCopyHint}. ${acknowledgeRestoreHint}` : acknowledgeRestoreHint
    return [
      ...findings,
      createErrorFinding('audit log', `${problem}. The service will not sign checkpoints until this is resolved. ${remedy}`),
    ]
  }
  return head.size === 0 ? findings : [...findings, createOkFinding('audit log', `its ${head.size} events match the signed checkpoints`)]
}

/** Returns true if `checkCheckpoints` has compared the whole log, and found nothing to fix. */
export const matchesCheckpoints = (findings: readonly DoctorFinding[]): boolean =>
  findings.some(({ topic, verdict }) => topic === 'audit log' && verdict === 'ok') &&
  !findings.some(({ topic, verdict }) => topic === 'sink' && verdict === 'fix')

/** Checks the sink of a ledger that does not exist yet. */
export const checkSinkOfNewLedger = async ({ audit }: SigningSettings): Promise<readonly DoctorFinding[]> => {
  const { checkpointSink, s3 } = audit
  if (checkpointSink === undefined) {
    return []
  }
  const sink = openCheckpointSink(checkpointSink, s3)
  const usedSinkProblem = `${sink.name} already has checkpoints. Restore the ledger that wrote them, or use a separate sink for each ledger`
  const problem =
    checkSinkDirectory(checkpointSink) ??
    (await sink.latest(false).then(
      (note) => (note === undefined ? undefined : usedSinkProblem),
      (error: Error) => error.message,
    ))
  const finding =
    problem === undefined
      ? createOkFinding('sink', `${sink.name} has no checkpoint yet`)
      : createErrorFinding('sink', `AUDIT_CHECKPOINT_SINK: ${problem}`)
  return addSinkInspection(finding, audit)
}

/** If the sink's content is in order, also checks that the sink accepts new checkpoints and protects the stored ones. */
const addSinkInspection = async (finding: DoctorFinding, { checkpointSink, s3 }: Settings['audit']): Promise<readonly DoctorFinding[]> => {
  if (finding.verdict !== 'ok') {
    return [finding]
  }
  const sink = openCheckpointSink(checkpointSink!, s3)
  try {
    const weaknesses = (await sink.inspect?.()) ?? []
    return [finding, ...weaknesses.map((weakness) => createNoteFinding('sink', `${sink.name} ${weakness}`))]
  } catch (error) {
    return [createErrorFinding('sink', `AUDIT_CHECKPOINT_SINK: ${(error as Error).message}`)]
  }
}

const checkCurrentKey = ({ audit: { signingKeyFile: file }, ledgerOrigin }: SigningSettings, currentKey: NoteVerifier): DoctorFinding => {
  if (currentKey.name !== ledgerOrigin) {
    return createErrorFinding(
      'signing',
      `LEDGER_ORIGIN is ${ledgerOrigin}, but this ledger's checkpoints use ${currentKey.name}: set LEDGER_ORIGIN to that value`,
    )
  }
  const failure = (message: string): DoctorFinding => createErrorFinding('signing', `AUDIT_SIGNING_KEY_FILE: ${file} ${message}`)
  const keyFile = readKeyFile(file)
  if (!keyFile.ok) {
    return failure(`${keyFile.why}, and this ledger is signed with ${currentKey.keyId}: restore that key`)
  }
  const { keyId, vkey } = createNoteVerifier(ledgerOrigin, createPublicKey(keyFile.privateKey))
  if (vkey === currentKey.vkey) {
    return createOkFinding('signing', `${file} is the key that signs this ledger (${keyId})`)
  }
  return failure(
    `contains key ${keyId}, but this ledger is signed with ${currentKey.keyId}: restore that key, or put its rotation statement next to the new key. See docs/how-to/rotate-secrets.md#rotate-the-signing-key`,
  )
}

/**
 * Checks the external checkpoint storage (the sink).
 * @returns the finding. The sink's latest checkpoint is included if the caller still needs to compare it with the log.
 */
const checkSink = async (
  location: string,
  s3: Settings['audit']['s3'],
  origin: string,
  store: EventLog,
): Promise<{ readonly finding: DoctorFinding; readonly checkpoint?: SignedTreeHead }> => {
  const failure = (message: string) => ({ finding: createErrorFinding('sink', `AUDIT_CHECKPOINT_SINK: ${message}`) })
  const directoryProblem = checkSinkDirectory(location)
  if (directoryProblem !== undefined) {
    return failure(directoryProblem)
  }
  const sink = openCheckpointSink(location, s3)
  try {
    const note = await sink.latest((await readLastCheckpoint(store)) !== undefined, { origin })
    if (note === undefined) {
      return { finding: createOkFinding('sink', `${sink.name} has no checkpoint yet`) }
    }
    const checkpoint = parseSinkCheckpoint(sink, note, origin)
    const description = `${sink.name} has a checkpoint that covers ${checkpoint.size} events`
    const restore = (await readRestores(store)).at(-1)
    assertSinkRestoreRecorded(sink, restore)
    if (wasCheckpointLostInRestore(checkpoint, restore)) {
      return {
        finding: createOkFinding('sink', `${description}. That checkpoint was lost in a restore, and the loss has been acknowledged`),
      }
    }
    const keys = (await readRegisteredSigningKeys(store)).map(({ verifier }) => verifier)
    if (!verifyCheckpoint(note, keys).ok) {
      return failure(
        `${sink.name} has a checkpoint from another ledger, or the store is a backup from before a key rotation. Use a separate AUDIT_CHECKPOINT_SINK for each ledger. ${acknowledgeRestoreHint}`,
      )
    }
    // Read the store's checkpoint after the sink's, because a running service writes to the store first.
    const signedSize = (await readLastCheckpoint(store))?.size
    if (checkpoint.size > (signedSize ?? -1)) {
      return failure(
        `${description}, more than any checkpoint in the store. The store appears to be a restored backup, so the service does not sign checkpoints. ${startedCopyHint}. ${acknowledgeRestoreHint}`,
      )
    }
    return { finding: createOkFinding('sink', `${description}, and the latest checkpoint in the store covers ${signedSize}`), checkpoint }
  } catch (error) {
    const refusal = error instanceof CheckpointRefusedError ? toSigningRefusal(error) : undefined
    const sentences = [(error as Error).message, refusal?.canAcknowledge && startedCopyHint, refusal?.remedy]
    return failure(sentences.filter(Boolean).join('. '))
  }
}
