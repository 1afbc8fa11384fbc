import { hash } from 'node:crypto'
import { readFileSync } from 'node:fs'

/** Reads the standalone Node build of `room-ledger verify`, which `npm run verifier` generates. `sha256` is the file's hash in hex. */
export const readVerifierScript = () => {
  const text = readFileSync(new URL('../../verify.mjs', import.meta.url), 'utf8')
  return { text, sha256: hash('sha256', text) }
}

/** Reads the standalone browser build of the verifier. `policy` is the Content-Security-Policy that the page declares. */
export const readVerifierPage = () => {
  const text = readFileSync(new URL('../../verify.html', import.meta.url), 'utf8')
  return { text, policy: /"Content-Security-Policy" content="([^"]+)"/.exec(text)![1]! }
}
