import { parseArgs } from 'node:util'
import { UserError, runCommand } from './run-command.js'
import { verifyExportFile } from './verify.js'

// `room-ledger verify` as a program of its own: `npm run verifier` makes one file of it, which needs nothing but Node.

const usage = `node verify.mjs EXPORT.ndjson --key KEY [options]
  EXPORT.ndjson: the export, or - for standard input
  --key KEY: the ledger's public key, as a file with PEM or a verifier string, or as that string itself
  --checkpoint FILE: an older checkpoint, of which the export must be the continuation
  --rotations FILE: what GET /v1/audit/public-keys answered; leads from an old key to the one of today
  --origin NAME: the ledger that the key is of, where the key does not say so (PEM)
  --allow-unsealed: take an export whose seal is missing, of which anything may have been taken away
Exit code 0: the export is what the ledger wrote; 1: it is not; 2: nothing was verified.`

const text = { type: 'string' } as const

const read = () => {
  try {
    return parseArgs({
      allowPositionals: true,
      options: { key: text, checkpoint: text, rotations: text, origin: text, 'allow-unsealed': { type: 'boolean' } },
    })
  } catch (error) {
    throw new UserError(`${(error as Error).message}\n${usage}`, { cause: error })
  }
}

await runCommand(() => {
  const {
    positionals: [file, ...more],
    values: { key, 'allow-unsealed': allowUnsealed, ...options },
  } = read()
  if (file === undefined || more.length > 0 || key === undefined) {
    throw new UserError(usage)
  }
  return verifyExportFile(file, { key, allowUnsealed, ...options })
}, 2)
