import { hash } from 'node:crypto'

/** Secrets that are printed in the documentation and the examples: only good for a sandbox. */
export const publishedSecrets: ReadonlySet<string> = new Set([
  '00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff',
  'trying-only-callback-token',
  'trying-only-never-in-production',
])

const printable = Array.from({ length: 95 }, (_, i) => String.fromCharCode(32 + i))

/** Hashes of published secrets, of single characters, and of the empty text, which `sha256sum` gets from an unset variable. */
const weakHashes: ReadonlySet<string> = new Set(
  ['', ...printable, ...publishedSecrets]
    .flatMap((secret) => [secret, `${secret}\n`, `${secret}\r\n`])
    .map((secret) => hash('sha256', secret)),
)

/** True if the secret behind a hash (hex SHA-256) can be guessed. */
export const isWeakHash = (sha256: string): boolean => weakHashes.has(sha256.toLowerCase())

/** A token or path secret that is shorter can be found by trying. */
const minSecretBytes = 16

/** @returns what is wrong with a secret, for behind the name of its variable; undefined when it will do */
export const findSecretWeakness = (secret: string): string | undefined => {
  if (publishedSecrets.has(secret)) {
    return 'is printed in the documentation: make one with openssl rand -hex 32'
  }
  if (Buffer.byteLength(secret) >= minSecretBytes) {
    return undefined
  }
  return `must have at least ${minSecretBytes} bytes: make one with openssl rand -hex 32`
}
