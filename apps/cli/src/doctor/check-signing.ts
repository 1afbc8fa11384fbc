import { createPublicKey } from 'node:crypto'
import {
  verifyCheckpoint,
  openCheckpointStream,
  openCheckpointSink,
  readRegisteredSigningKeys,
  readKeyFile,
  createNoteVerifier,
  type NoteVerifier,
} from '#audit'
import type { EventStore } from '#store'
import { checkDirectoryWritable, type Settings } from '#platform/settings'
import { createErrorFinding, createOkFinding, type DoctorFinding } from './finding.js'

type SigningSettings = Pick<Settings, 'audit' | 'ledgerOrigin'>

/** Checks that the signing key belongs to this ledger and matches the checkpoints in external storage. Does not write anything. */
export const checkSigning = async (settings: SigningSettings, store: EventStore): Promise<readonly DoctorFinding[]> => {
  const keys = (await readRegisteredSigningKeys(store)).map(({ verifier }) => verifier)
  const currentKey = keys.at(-1)
  const lastCheckpoint = await openCheckpointStream(store).last()
  const { checkpointSink } = settings.audit
  return [
    ...(currentKey ? [checkCurrentKey(settings, currentKey)] : []),
    ...(checkpointSink === undefined ? [] : [await checkSink(checkpointSink, settings.ledgerOrigin, keys, lastCheckpoint?.size)]),
  ]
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
    `contains key ${keyId}, but this ledger is signed with ${currentKey.keyId}: restore that key, or put its rotation statement next to the new key. See docs/how-to/rotate-the-audit-key.md`,
  )
}

/** @param signedSize the number of events covered by the latest checkpoint in the event store */
const checkSink = async (
  location: string,
  origin: string,
  keys: readonly NoteVerifier[],
  signedSize: number | undefined,
): Promise<DoctorFinding> => {
  const failure = (message: string): DoctorFinding => createErrorFinding('sink', `AUDIT_CHECKPOINT_SINK: ${message}`)
  const directoryProblem = /^https:/i.test(location) ? undefined : checkDirectoryWritable(location)
  if (directoryProblem !== undefined) {
    return failure(directoryProblem)
  }
  const sink = openCheckpointSink(location)
  try {
    const note = await sink.latest(signedSize !== undefined)
    if (note === undefined) {
      return createOkFinding('sink', `${sink.name} has no checkpoint yet`)
    }
    const opened = verifyCheckpoint(note, keys)
    if (!opened.ok || opened.checkpoint.origin !== origin) {
      return failure(`${sink.name} has a checkpoint from another ledger: use a separate AUDIT_CHECKPOINT_SINK for each ledger`)
    }
    const { size } = opened.checkpoint
    if (size <= (signedSize ?? -1)) {
      return createOkFinding(
        'sink',
        `${sink.name} has a checkpoint that covers ${size} events, and the latest checkpoint in the store covers ${signedSize}`,
      )
    }
    return failure(
      `${sink.name} has a checkpoint that covers ${size} events, more than any checkpoint in the store. The store appears to be a restored backup. The service will not sign checkpoints until the missing events are restored`,
    )
  } catch (error) {
    return failure((error as Error).message)
  }
}
