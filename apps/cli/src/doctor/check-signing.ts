import { createPublicKey } from 'node:crypto'
import {
  verifyCheckpoint,
  openCheckpointStream,
  openCheckpointSink,
  readAdoptedKeys,
  readKeyFile,
  createNoteVerifier,
  type NoteVerifier,
} from '#audit'
import type { EventStore } from '#store'
import { checkDirectoryWritable, type Settings } from '#platform/settings'
import { fixFinding, okFinding, type DoctorFinding } from './finding.js'

type Parts = Pick<Settings, 'audit' | 'ledgerOrigin'>

/** Checks that the key in the file belongs to the ledger, and that the sink holds the same ledger. Writes nothing. */
export const checkSigning = async (settings: Parts, store: EventStore): Promise<readonly DoctorFinding[]> => {
  const keys = (await readAdoptedKeys(store)).map(({ verifier }) => verifier)
  const adopted = keys.at(-1)
  const last = await openCheckpointStream(store).last()
  const { checkpointSink } = settings.audit
  return [
    ...(adopted ? [checkAdopted(settings, adopted)] : []),
    ...(checkpointSink === undefined ? [] : [await checkSink(checkpointSink, settings.ledgerOrigin, keys, last?.size)]),
  ]
}

const checkAdopted = ({ audit: { signingKeyFile: file }, ledgerOrigin }: Parts, adopted: NoteVerifier): DoctorFinding => {
  if (adopted.name !== ledgerOrigin) {
    return fixFinding(
      'signing',
      `LEDGER_ORIGIN is ${ledgerOrigin}, but the checkpoints of this ledger bear the name ${adopted.name}: set that`,
    )
  }
  const broken = (says: string): DoctorFinding => fixFinding('signing', `AUDIT_SIGNING_KEY_FILE: ${file} ${says}`)
  const read = readKeyFile(file)
  if (!read.ok) {
    return broken(`${read.why}, and this ledger is signed with ${adopted.keyId}: restore that key`)
  }
  const { keyId, vkey } = createNoteVerifier(ledgerOrigin, createPublicKey(read.privateKey))
  if (vkey === adopted.vkey) {
    return okFinding('signing', `${file} is the key that signs this ledger (${keyId})`)
  }
  return broken(
    `holds ${keyId}, this ledger is signed with ${adopted.keyId}: the service starts only with that one, or with a statement of it beside the new one (docs/how-to/rotate-the-audit-key.md)`,
  )
}

/** @param signed size of the last checkpoint in the store */
const checkSink = async (
  place: string,
  origin: string,
  keys: readonly NoteVerifier[],
  signed: number | undefined,
): Promise<DoctorFinding> => {
  const broken = (says: string): DoctorFinding => fixFinding('sink', `AUDIT_CHECKPOINT_SINK: ${says}`)
  const folderFlaw = /^https:/i.test(place) ? undefined : checkDirectoryWritable(place)
  if (folderFlaw !== undefined) {
    return broken(folderFlaw)
  }
  const sink = openCheckpointSink(place)
  try {
    const note = await sink.latest(signed !== undefined)
    if (note === undefined) {
      return okFinding('sink', `${sink.name} holds no checkpoint yet`)
    }
    const opened = verifyCheckpoint(note, keys)
    if (!opened.ok || opened.checkpoint.origin !== origin) {
      return broken(`${sink.name} holds a checkpoint that is not of this ledger: name a place of its own`)
    }
    const { size } = opened.checkpoint
    if (size <= (signed ?? -1)) {
      return okFinding('sink', `${sink.name} holds a checkpoint of ${size} events, the store one of ${signed}`)
    }
    return broken(
      `${sink.name} holds a checkpoint of ${size} events, the store none so large: it is a restored backup. The service signs nothing unless the events are back`,
    )
  } catch (error) {
    return broken((error as Error).message)
  }
}
