import type { Verifier } from '#audit'

export const toPem = ({ publicKey }: Verifier): string => publicKey.export({ type: 'spki', format: 'pem' }).toString()
