import { rotateKeyFile } from '#audit'
import { print, UserError } from './run-command.js'
import { loadServeSettings } from './settings.js'

/** The command. It uses no store, so it can run beside the service, which keeps the old key until it is restarted. */
export const rotateKey = async ({ key, removeOld = false }: { readonly key?: string; readonly removeOld?: boolean }): Promise<void> => {
  const { audit, ledgerOrigin } = loadServeSettings()
  const file = key ?? audit.signingKeyFile
  const rotated = await rotateKeyFile({ file, origin: ledgerOrigin, at: new Date().toISOString(), removeOld })
  if (!rotated.ok) {
    throw new UserError(`${key === undefined ? 'AUDIT_SIGNING_KEY_FILE: ' : ''}${rotated.why}`)
  }
  const { from, to, rotationFile, oldPublicFile, oldPrivateFile } = rotated
  const oldPrivate = oldPrivateFile && `old private  ${oldPrivateFile}: remove it once every instance runs with the new key`
  print(`new key      ${file}  ${to.vkey}
old key      ${from.vkey}
statement    ${rotationFile}: must lie beside the new key when the service starts
old public   ${oldPublicFile}
${oldPrivate ?? 'The old private key is gone.'}
Restart every instance of the service: it adopts the new key and lists it at GET /v1/audit/public-keys.
`)
}
