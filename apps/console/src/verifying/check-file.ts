import {
  CannotVerifyError,
  describeFailure,
  findEvidenceFiles,
  isExportOrArchive,
  readTextFile,
  verifyEvidence,
  type InputFile,
  type TrustOptions,
} from '#audit/export/verify'
import type { FileVerdict, VerifyRequest } from './file-verdict.js'

/** The number of bytes read at a time. A compressed chunk grows about tenfold. */
const chunkSize = 256 * 1024

const toInputFile = (file: File): InputFile => ({
  name: file.name,
  size: file.size,
  async *read(start) {
    try {
      for (let from = start; from < file.size; from += chunkSize) {
        yield new Uint8Array(await file.slice(from, from + chunkSize).arrayBuffer())
      }
    } catch {
      // The file was modified, moved, or deleted after the user selected it.
      throw new CannotVerifyError('unreadable', { file: file.name })
    }
  },
})

const readKeptFile = async (file: InputFile): Promise<TrustOptions> =>
  (await isExportOrArchive(file))
    ? { earlier: await findEvidenceFiles([file]), checkpoint: undefined }
    : { checkpoint: await readTextFile(file), checkpointFileName: file.name }

/** Verifies an export on the calling thread, using the same code as `room-ledger verify`. It never rejects. */
export const verifyOnThisThread = async (
  { files, trusted, checkpointFile }: VerifyRequest,
  onProgress: (progress: number) => void,
): Promise<FileVerdict> => {
  try {
    const evidence = await findEvidenceFiles(files.map(toInputFile))
    const options = checkpointFile?.name ? { ...trusted, ...(await readKeptFile(toInputFile(checkpointFile))) } : trusted
    const totalSize = (evidence.exportFile.size ?? 0) + (options.earlier?.exportFile.size ?? 0)
    let bytesRead = 0
    const verdict = await verifyEvidence(evidence, options, (bytes) => {
      bytesRead += bytes
      onProgress(bytesRead / (totalSize || 1))
    })
    return { verdict }
  } catch (error) {
    return { failure: describeFailure(error) }
  }
}
