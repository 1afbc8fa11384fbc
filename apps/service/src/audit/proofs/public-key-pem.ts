import type { NoteVerifier } from '#audit'

export const toPem = ({ publicKey }: NoteVerifier): string => publicKey.export({ type: 'spki', format: 'pem' }).toString()
