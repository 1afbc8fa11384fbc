import { BlobReader, Uint8ArrayWriter, ZipWriter, type ZipWriterConstructorOptions } from '@zip.js/zip.js'

export const createZip = async (files: Record<string, string | Buffer>, options: ZipWriterConstructorOptions = {}): Promise<Buffer> => {
  const writer = new ZipWriter(new Uint8ArrayWriter(), { useWebWorkers: false, ...options })
  for (const [name, content] of Object.entries(files)) {
    await writer.add(name, new BlobReader(new Blob([content])))
  }
  return Buffer.from(await writer.close(Buffer.from('A comment')))
}
