import { parseArgs } from 'node:util'
import { UserError, runCommand } from './common/run-command.js'
import { verifyExportFile } from './verify.js'

// The standalone version of `room-ledger verify`. `npm run verifier` bundles it into one file that needs only Node.

const usage = `node verify.mjs FILE [options]
  FILE: an evidence ZIP file or its extracted directory, an NDJSON export, or - for an export on standard input
  --key KEY: the ledger's public key, as a verifier string or as a file that contains one or a PEM key (default: the key in the ZIP file)
  --earlier FILE: the evidence or export that you kept from an earlier audit. A change that no erasure can make fails
  --checkpoint FILE: an earlier checkpoint, if you kept no export. The report marks what has changed since
  --rotations FILE: the response of GET /v1/audit/public-keys, which links an old key to the current one
  --origin NAME: the origin of the ledger that a PEM key belongs to
  --allow-unsealed: accept an export that has no seal, even though events may be missing from it
  --all-owner-changes: list every owner change and backdated fact, instead of the first 20
  --csv FILE: save the owner changes to a new CSV file
  --language en|zh: the language of the report
Exit codes: 0 if the export is verified, 1 if verification failed, 2 if it could not be checked.
A verified export can still contain changes to the past, so read the report.`

const stringOption = { type: 'string' } as const

const parseCommandLine = () => {
  try {
    return parseArgs({
      allowPositionals: true,
      tokens: true,
      options: {
        key: stringOption,
        earlier: stringOption,
        checkpoint: stringOption,
        rotations: stringOption,
        origin: stringOption,
        csv: stringOption,
        language: stringOption,
        'allow-unsealed': { type: 'boolean' },
        'all-owner-changes': { type: 'boolean' },
      },
    })
  } catch (error) {
    throw new UserError(`${(error as Error).message}\n${usage}`, { cause: error })
  }
}

await runCommand(() => {
  const {
    positionals: [file, ...extraArguments],
    values: { 'allow-unsealed': allowUnsealed, 'all-owner-changes': allOwnerChanges, ...options },
    tokens,
  } = parseCommandLine()
  const values: Readonly<Record<string, string>> = options
  const dropped = tokens.filter((token) => token.kind === 'option').find(({ name, value }) => value !== values[name])
  if (dropped) {
    throw new UserError(`The option --${dropped.name} is given more than once, but takes one value. Nothing was done.`)
  }
  if (file === undefined || extraArguments.length > 0) {
    throw new UserError(usage)
  }
  return verifyExportFile(file, { allowUnsealed, allOwnerChanges, ...options })
}, 2)
