import { CannotVerifyError, readBytes, type InputFile } from './input-file.js'

/** The hexadecimal bytes that identify each format, and their offset. */
const signatures: readonly (readonly [format: string, hex: string, offset?: number])[] = [
  ['gzip', '1f8b'],
  ['bzip2', '425a68'],
  ['xz', 'fd377a585a00'],
  ['Zstandard', '28b52ffd'],
  ['7z', '377abcaf271c'],
  ['RAR', '526172211a07'],
  ['tar', '7573746172', 257],
]
const headerBytes = 512

/** @throws CannotVerifyError if the file is compressed or packed in a format other than ZIP */
export const assertNoOtherArchive = async (file: InputFile): Promise<void> => {
  // A pipe can be read only once.
  if (file.size === undefined) {
    return
  }
  const header = await readBytes(file, 0, headerBytes)
  const headerHex = Array.from(header, (byte) => byte.toString(16).padStart(2, '0')).join('')
  // An export's text can contain tar's signature by chance, but has no zero bytes.
  const [format] =
    signatures.find(([, hex, offset = 0]) => headerHex.startsWith(hex, 2 * offset) && (offset === 0 || header.includes(0))) ?? []
  if (format !== undefined) {
    throw new CannotVerifyError('other-archive', { file: file.name, format })
  }
}
