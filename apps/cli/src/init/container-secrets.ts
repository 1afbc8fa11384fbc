// With Docker Compose and EventStoreDB, the signing key and the store's certificates are in one directory that every instance mounts.
import { chownSync, readdirSync, statSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { readSmallFile } from '#files'
import { syncOwnership } from '../common/file-ownership.js'
import { getErrorCode, printError, UserError } from '../common/run-command.js'

export const secretsDirectory = 'secrets'
const containerUserId = 1000
const fileOptionPattern = /(?<=[?&])(\w+File)=([^&]+)/gi

const toCopyPath = (option: string): string => resolve(secretsDirectory, `${option}.pem`)

/** Reads the files that a connection string names. @returns the content of each, by the path of its copy */
export const readCertificateFiles = (connectionString: string): ReadonlyMap<string, Buffer> =>
  new Map(
    connectionString.matchAll(fileOptionPattern).map(([, option, file]) => {
      try {
        return [toCopyPath(option!), readSmallFile(file!)]
      } catch (error) {
        throw new UserError(`--event-store: the file in ${option} cannot be read (${getErrorCode(error)}), so nothing was written.`)
      }
    }),
  )

export const useCertificateCopies = (url: string): string =>
  url.replaceAll(fileOptionPattern, (_match, option: string) => `${option}=${toCopyPath(option)}`)

/** The files stay private, so the container can read them only as their owner. */
export const giveSecretsToContainer = (): void => {
  if (statSync(secretsDirectory).uid === containerUserId) {
    return
  }
  try {
    for (const name of [...readdirSync(secretsDirectory), '.']) {
      chownSync(join(secretsDirectory, name), containerUserId, containerUserId)
      syncOwnership(join(secretsDirectory, name))
    }
  } catch {
    printError(`On Linux, let the container read the signing key with: sudo chown -R ${containerUserId} ${secretsDirectory}`)
  }
}
