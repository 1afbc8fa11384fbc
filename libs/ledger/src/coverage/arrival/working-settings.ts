// Remembers the setting with which each part last worked. The instances share only a set of strings that never shrinks, `proofs`, so each
// change is a numbered entry, and the highest number counts.
import { hash } from 'node:crypto'
import type { ArrivalNotes } from '../arrival-notes.js'
import type { ArrivalPart } from '../outage.js'

export interface WorkingSetting {
  /** `correctSetting`, or the fingerprint of another setting that turned out to work, such as a mirror's URL. */
  readonly setting: string
  readonly sequence: number
}

/** The setting that the ledger itself would choose. */
export const correctSetting = 'correct'

/** Settings are stored as hashes, because a URL may contain a secret. */
export const toFingerprint = (...subject: readonly unknown[]): string => hash('sha256', JSON.stringify(subject), 'base64url').slice(0, 12)

/** Returns undefined if the part has never worked. */
export const findWorkingSetting = (proofs: readonly string[], part: ArrivalPart): WorkingSetting | undefined => {
  const entries = proofs
    .map((proof) => proof.split(' '))
    .filter(([name]) => name === part)
    .map(([, sequence, setting = '']) => ({ setting, sequence: Number(sequence) }))
  // Release 0.5.0 stored only the fingerprint of a part that had been correct.
  const fallback = proofs.includes(toFingerprint(part)) ? { setting: correctSetting, sequence: 0 } : undefined
  return entries.toSorted((a, b) => a.sequence - b.sequence || a.setting.localeCompare(b.setting, 'en')).at(-1) ?? fallback
}

/** Returns true even if another setting has worked since. Release 0.5.0 stored the fingerprint without a part and a number. */
export const hasEverWorked = (proofs: readonly string[], fingerprint: string): boolean =>
  proofs.some((proof) => proof.split(' ').at(-1) === fingerprint)

export const noteWorkingSetting = (notes: ArrivalNotes, proofs: readonly string[], part: ArrivalPart, setting: string): void => {
  const previous = findWorkingSetting(proofs, part)
  if (previous?.setting !== setting) {
    notes.noteProof(`${part} ${(previous?.sequence ?? 0) + 1} ${setting}`)
  }
}
