import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { generate } from 'selfsigned'

export interface Certificate {
  readonly cert: Buffer
  readonly key: Buffer
  /** The path of the CA file for clients to trust. It contains this self-signed certificate. */
  readonly caFile: string
  remove(): void
}

/**
 * Generates a self-signed certificate for the loopback address. Call `remove` to delete its file.
 * @param notAfterDate the expiration date. Defaults to one year from now.
 * @param name the host name that the certificate covers, in addition to the IP address
 */
export const createCertificate = async (notAfterDate?: Date, name = 'localhost', ip = '127.0.0.1'): Promise<Certificate> => {
  const { cert, private: key } = await generate([{ name: 'commonName', value: 'localhost' }], {
    keyType: 'ec',
    ...(notAfterDate && { notBeforeDate: new Date(0), notAfterDate }),
    extensions: [
      { name: 'basicConstraints', cA: true },
      {
        name: 'subjectAltName',
        altNames: [
          { type: 2, value: name },
          { type: 7, ip },
        ],
      },
    ],
  })
  const directory = mkdtempSync(join(tmpdir(), 'eventstore-double-'))
  const caFile = join(directory, 'ca.crt')
  writeFileSync(caFile, cert)
  return { cert: Buffer.from(cert), key: Buffer.from(key), caFile, remove: () => rmSync(directory, { recursive: true, force: true }) }
}
