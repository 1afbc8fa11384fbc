import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { readSmallFile } from '#files'
import { decodeText, findEncodingProblem } from '#formats'

export class CertificateEncodingError extends Error {
  override readonly name = 'CertificateEncodingError'
}

const fileOptionPattern = /([?&](?:tlsCAFile|userCertFile|userKeyFile)=)([^&]+)/gi

/**
 * Calls `createClient` with a connection string in which each certificate or key file that is not plain UTF-8 is replaced by a temporary
 * copy that is. The client reads these files itself when it is created, and cannot decode UTF-16.
 * @throws CertificateEncodingError, FileTooLargeError
 */
export const withUtf8CertificateFiles = <Client>(connectionString: string, createClient: (connectionString: string) => Client): Client => {
  let directory: string | undefined
  const convertFile = (option: string, prefix: string, file: string, offset: number): string => {
    const bytes = existsSync(file) ? readSmallFile(file) : Buffer.alloc(0)
    const text = decodeText(bytes)
    if (text.includes('\0')) {
      throw new CertificateEncodingError(`${file} ${findEncodingProblem(text)}`)
    }
    if (text === bytes.toString()) {
      return option
    }
    directory ??= mkdtempSync(join(tmpdir(), 'room-ledger-'))
    const copy = join(directory, `${offset}.pem`)
    writeFileSync(copy, text, { mode: 0o600 })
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
