import { PassThrough, Readable, Writable } from 'node:stream'
import { evidenceFileNames } from '#audit/export/verify'

/**
 * Streams a ZIP file with the given small files, followed by the export. The export is read only as fast as the result is consumed, and is
 * compressed off the main thread. If the export fails, so does the result, before it has the directory that makes a ZIP file readable.
 */
export async function* writeEvidenceZip(
  files: Readonly<Record<string, string>>,
  exportChunks: AsyncIterable<string>,
): AsyncGenerator<Buffer> {
  // Loaded on demand, because most processes never need it.
  const { TextReader, ZipWriter } = await import('@zip.js/zip.js')
  const output = new PassThrough()
  const exportStream = Readable.from(exportChunks, { objectMode: false })
  const writeEntries = async (): Promise<void> => {
    const zip = new ZipWriter(Writable.toWeb(output), { useWebWorkers: false })
    for (const [name, text] of Object.entries(files)) {
      await zip.add(name, new TextReader(text))
    }
    await zip.add(evidenceFileNames.export, ReadableStream.from(exportStream))
    await zip.close()
  }
  writeEntries().catch((error: unknown) => output.destroy(error as Error))
  try {
    yield* output
  } finally {
    exportStream.destroy()
  }
}
