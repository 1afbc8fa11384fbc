import { CannotVerifyError, readBytes, sliceChunks, type InputFile } from './input-file.js'

// Reads ZIP files, including ZIP64. ADR 016 explains why this is not a library. All numbers in the format are little-endian.

const signatures = { localHeader: 0x04034b50, entry: 0x02014b50, end: 0x06054b50, zip64Locator: 0x07064b50 }
/** The sizes of the records, without their fields of variable length. */
const recordSizes = { localHeader: 30, entry: 46, end: 22, zip64Locator: 20, zip64End: 56 }
const methods = { stored: 0, deflate: 8 }
const maxCommentBytes = 0xffff
/** Enough for about ten thousand files. */
const maxDirectoryBytes = 1024 * 1024
/** A 32-bit field has this value if the real value is in the entry's ZIP64 field. */
const zip64Placeholder = 0xffffffff
const zip64FieldId = 1

interface ZipEntry {
  readonly name: string
  readonly isEncrypted: boolean
  readonly method: number
  readonly crc32: number
  readonly size: number
  readonly compressedSize: number
  readonly headerOffset: number
}

const readView = async (file: InputFile, start: number, length: number): Promise<DataView> =>
  new DataView(new Uint8Array(await readBytes(file, start, length)).buffer)

const getUint64 = (view: DataView, offset: number): number => Number(view.getBigUint64(offset, true))

/** Looks at the content, because people rename ZIP files to get them past mail filters. */
export const isZipFile = async (file: InputFile): Promise<boolean> =>
  (file.size ?? 0) >= recordSizes.localHeader && (await readView(file, 0, 4)).getUint32(0, true) === signatures.localHeader

/** Lists the files in an archive, named by their paths. They are decompressed as they are read. @throws CannotVerifyError */
export const listZipFiles = async (archive: InputFile): Promise<readonly InputFile[]> => {
  try {
    return [...parseEntries(await readDirectory(archive))].map((entry) => ({
      name: entry.name,
      size: entry.size,
      read: (start) => sliceChunks(readEntry(archive, entry), start),
    }))
  } catch (error) {
    // A damaged offset or length points outside the bytes that were read.
    throw error instanceof RangeError ? new CannotVerifyError('damaged-archive', { file: archive.name }) : error
  }
}

const readDirectory = async (archive: InputFile): Promise<DataView> => {
  const tailLength = Math.min(archive.size!, recordSizes.zip64Locator + recordSizes.end + maxCommentBytes)
  const tail = await readView(archive, archive.size! - tailLength, tailLength)
  let end = tailLength - recordSizes.end
  while (tail.getUint32(end, true) !== signatures.end) {
    end -= 1
  }
  let [length, offset] = [tail.getUint32(end + 12, true), tail.getUint32(end + 16, true)]
  const locator = end - recordSizes.zip64Locator
  if (tail.getUint32(locator, true) === signatures.zip64Locator) {
    const zip64End = await readView(archive, getUint64(tail, locator + 8), recordSizes.zip64End)
    length = getUint64(zip64End, 40)
    offset = getUint64(zip64End, 48)
  }
  if (length > maxDirectoryBytes) {
    throw new CannotVerifyError('unsupported-archive', { file: archive.name })
  }
  return readView(archive, offset, length)
}

function* parseEntries(directory: DataView): Generator<ZipEntry> {
  let start = 0
  const uint16 = (offset: number): number => directory.getUint16(start + offset, true)
  const uint32 = (offset: number): number => directory.getUint32(start + offset, true)
  while (start < directory.byteLength) {
    if (uint32(0) !== signatures.entry) {
      throw new RangeError('The offset does not point to a directory entry.')
    }
    const [nameLength, extraLength, commentLength] = [uint16(28), uint16(30), uint16(32)]
    const nameStart = start + recordSizes.entry
    const zip64Values = readZip64Values(new DataView(directory.buffer, nameStart + nameLength, extraLength))
    const widen = (value: number): number => (value === zip64Placeholder ? zip64Values.next().value : value)
    yield {
      // Some Windows tools separate directories with backslashes.
      name: new TextDecoder().decode(new Uint8Array(directory.buffer, nameStart, nameLength)).replaceAll('\\', '/'),
      isEncrypted: (uint16(8) & 1) === 1,
      method: uint16(10),
      crc32: uint32(16),
      // The ZIP64 field has its values in this order.
      size: widen(uint32(24)),
      compressedSize: widen(uint32(20)),
      headerOffset: widen(uint32(42)),
    }
    start = nameStart + nameLength + extraLength + commentLength
  }
}

/** Each extra field begins with a 16-bit ID and a 16-bit length. */
function* readZip64Values(extraFields: DataView): Generator<number, never> {
  let field = 0
  while (extraFields.getUint16(field, true) !== zip64FieldId) {
    field += 4 + extraFields.getUint16(field + 2, true)
  }
  for (let offset = field + 4; ; offset += 8) {
    yield getUint64(extraFields, offset)
  }
}

async function* readEntry(archive: InputFile, entry: ZipEntry): AsyncGenerator<Uint8Array> {
  const canInflate = entry.method === methods.deflate && typeof DecompressionStream === 'function'
  if (entry.isEncrypted || !(canInflate || entry.method === methods.stored)) {
    throw new CannotVerifyError('unsupported-archive', { file: archive.name })
  }
  try {
    const header = await readView(archive, entry.headerOffset, recordSizes.localHeader)
    const [nameLength, extraLength] = [header.getUint16(26, true), header.getUint16(28, true)]
    const data = sliceChunks(archive.read(entry.headerOffset + recordSizes.localHeader + nameLength + extraLength), 0, entry.compressedSize)
    yield* canInflate ? gunzip(wrapAsGzip(data, entry)) : data
  } catch (error) {
    throw error instanceof CannotVerifyError ? error : new CannotVerifyError('damaged-archive', { file: archive.name })
  }
}

/** In this form, the decompressor checks the entry's checksum and size. It also works on Node before 20.12, which lacks `deflate-raw`. */
async function* wrapAsGzip(deflated: AsyncIterable<Uint8Array>, { crc32, size }: ZipEntry): AsyncGenerator<Uint8Array> {
  yield Uint8Array.of(0x1f, 0x8b, methods.deflate, 0, 0, 0, 0, 0, 0, 0)
  yield* deflated
  const trailer = new DataView(new ArrayBuffer(8))
  trailer.setUint32(0, crc32, true)
  trailer.setUint32(4, size, true)
  yield new Uint8Array(trailer.buffer)
}

async function* gunzip(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const { readable, writable } = new DecompressionStream('gzip')
  const [reader, writer] = [readable.getReader(), writable.getWriter()]
  const writeAll = async (): Promise<void> => {
    for await (const chunk of chunks) {
      await writer.write(chunk as Uint8Array<ArrayBuffer>)
    }
    await writer.close()
  }
  // Every failure reaches the caller through `reader.read`.
  writeAll()
    .catch((error: unknown) => writer.abort(error))
    .catch(() => {})
  try {
    for (let result = await reader.read(); !result.done; result = await reader.read()) {
      yield result.value
    }
  } finally {
    await reader.cancel()
  }
}
