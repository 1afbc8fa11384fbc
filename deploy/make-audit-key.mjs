import { createPrivateKey, generateKeyPairSync } from 'node:crypto'
import { linkSync, readFileSync, rmSync, writeFileSync } from 'node:fs'

/**
 * Creates the Ed25519 key (PKCS#8, mode 0600) that signs checkpoints, unless the file already exists.
 * All instances sign with the same key, so run this before the first one starts.
 *
 *   node deploy/make-audit-key.mjs FILE
 */
const file = process.argv[2]
if (file === undefined) {
  throw new Error('usage: node make-audit-key.mjs FILE')
}

const temporaryFile = `${file}.${process.pid}`
const { privateKey } = generateKeyPairSync('ed25519')
writeFileSync(temporaryFile, privateKey.export({ type: 'pkcs8', format: 'pem' }), { mode: 0o600 })
try {
  // Linking is atomic and fails if the file exists, so concurrent runs keep the first key and never see a partial one.
  linkSync(temporaryFile, file)
  process.stdout.write(`made ${file}\n`)
} catch (error) {
  if (error.code !== 'EEXIST') {
    throw error
  }
  if (createPrivateKey(readFileSync(file)).asymmetricKeyType !== 'ed25519') {
    throw new Error(`${file} exists but is not an Ed25519 key`, { cause: error })
  }
  process.stdout.write(`${file} already exists\n`)
} finally {
  rmSync(temporaryFile)
}
