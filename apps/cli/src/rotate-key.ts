import { rotateKeyFile } from '#audit'
import { withPreservedFileOwnership } from './common/file-ownership.js'
import { print, UserError } from './common/run-command.js'
import { loadServeSettings } from './common/settings.js'

/**
 * Runs `room-ledger rotate-key`. The command does not open the store, so it is safe while the service is running. The service keeps
 * using the old key until it restarts.
 */
export const rotateKey = async ({ key, removeOld = false }: { readonly key?: string; readonly removeOld?: boolean }): Promise<void> => {
  const { audit, ledgerOrigin } = loadServeSettings()
  const file = key ?? audit.signingKeyFile
  const rotated = await withPreservedFileOwnership(
    () => rotateKeyFile({ file, origin: ledgerOrigin, at: new Date().toISOString(), removeOld }),
    [file],
  )
  if (!rotated.ok) {
    throw new UserError(`${key === undefined ? 'AUDIT_SIGNING_KEY_FILE: ' : ''}${rotated.why}`)
  }
  const { from, to, rotationFile, oldPublicFile, oldPrivateFile } = rotated
  const oldPrivate = oldPrivateFile && `old private  ${oldPrivateFile}: delete it once every instance uses the new key`
  print(`new key      ${file}  ${to.vkey}
old key      ${from.vkey}
statement    ${rotationFile}: must be next to the new key when the service starts
old public   ${oldPublicFile}
${oldPrivate ?? 'The old private key was deleted.'}
Restart every instance of the service. Each one then adopts the new key and lists it at GET /v1/audit/public-keys.
`)
}
