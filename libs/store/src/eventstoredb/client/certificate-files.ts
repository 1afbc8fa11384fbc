import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { decodeText } from '#formats'

const fileOptionPattern = /([?&](?:tlsCAFile|userCertFile|userKeyFile)=)([^&]+)/gi

/**
 * Calls `createClient` with a connection string in which each UTF-16 certificate or key file is replaced by a temporary UTF-8 copy. The
 * client reads these files itself when it is created, and cannot decode UTF-16.
 */
export const withUtf8CertificateFiles = <Client>(connectionString: string, createClient: (connectionString: string) => Client): Client => {
  let directory: string | undefined
  const convertFile = (option: string, prefix: string, file: string, offset: number): string => {
    const bytes = existsSync(file) ? readFileSync(file) : undefined
    // PEM is ASCII, so a zero byte means UTF-16.
    if (!bytes?.includes(0)) {
      return option
    }
    directory ??= mkdtempSync(join(tmpdir(), 'room-ledger-'))
    const copy = join(directory, `${offset}.pem`)
    writeFileSync(copy, decodeText(bytes), { mode: 0o600 })
    return prefix + copy
  }
  try {
    return createClient(connectionString.replace(fileOptionPattern, convertFile))
  } finally {
    if (directory !== undefined) {
      rmSync(directory, { recursive: true })
    }
  }
}
