import { hash } from 'node:crypto'

/** Secrets that appear in the documentation and examples. They are safe only for a sandbox. */
export const exampleSecrets: ReadonlySet<string> = new Set([
  '00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff',
  'trying-only-callback-token',
  'trying-only-never-in-production',
])

const printableCharacters = Array.from({ length: 95 }, (_, index) => String.fromCharCode(32 + index))

/** Hashes of known weak secrets: the example secrets, single characters, and the empty string (from an unset shell variable). */
const weakHashes: ReadonlySet<string> = new Set(
  ['', ...printableCharacters, ...exampleSecrets]
    .flatMap((secret) => [secret, `${secret}\n`, `${secret}\r\n`])
    .map((secret) => hash('sha256', secret)),
)

/** Checks whether a hex SHA-256 hash belongs to an easily guessed secret. */
export const isHashOfWeakSecret = (sha256: string): boolean => weakHashes.has(sha256.toLowerCase())

/** The minimum length of a callback token or URL path secret. Anything shorter could be guessed by brute force. */
const minSecretBytes = 16

/** Explains why a secret is too weak, or returns undefined if it is strong enough. The message is printed after the variable's name. */
export const findSecretWeakness = (secret: string): string | undefined => {
  if (exampleSecrets.has(secret)) {
    return 'is published in the documentation. Generate a new secret with: openssl rand -hex 32'
  }
  if (Buffer.byteLength(secret) < minSecretBytes) {
    return `must be at least ${minSecretBytes} bytes. Generate a new secret with: openssl rand -hex 32`
  }
  return undefined
}
