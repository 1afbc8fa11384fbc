import { decodeText } from '#formats'
import { CannotVerifyError, readBytes, type InputFile } from './input-file.js'
import { assertNoOtherArchive } from './other-archives.js'
import { isZipFile, listZipFiles } from './zip.js'

/** The files of an evidence download that the verifier recognizes by name. */
export const evidenceFileNames = {
  export: 'export.ndjson',
  key: 'public-key.txt',
  rotations: 'key-rotations.json',
  checkpoint: 'checkpoint.txt',
  earlierCheckpoint: 'earlier-checkpoint.txt',
} as const

/** An export, and the texts of the files that came with it. */
export interface EvidenceFiles {
  readonly exportFile: InputFile
  readonly key: string | undefined
  readonly rotations: string | undefined
  readonly checkpoint: string | undefined
  /** The export's own checkpoint, for the auditor to keep. Only an evidence download has it. */
  readonly ownCheckpoint?: string | undefined
}

/** Allows for a download that was zipped again twice. */
const maxArchiveDepth = 3
const maxTextBytes = 1024 * 1024

/** Reads a small file, such as a key or a checkpoint. */
export const readTextFile = async (file: InputFile): Promise<string> => decodeText(await readBytes(file, 0, maxTextBytes))

/**
 * Finds the export among the files that a user selected: a single export, a ZIP file, or the extracted files.
 * @throws CannotVerifyError
 */
export const findEvidenceFiles = async (selected: readonly InputFile[]): Promise<EvidenceFiles> => {
  let files = selected
  let exportFile = selected.length === 1 ? selected[0]! : selectExportOrArchive(selected)
  for (let depth = 1; await isZipFile(exportFile); depth += 1) {
    if (depth > maxArchiveDepth) {
      throw new CannotVerifyError('unsupported-archive', { file: selected[0]!.name })
    }
    files = await listZipFiles(exportFile)
    exportFile = selectExportOrArchive(files)
  }
  if (exportFile === selected[0]) {
    await assertNoOtherArchive(exportFile)
  }
  const directory = exportFile.name.slice(0, exportFile.name.lastIndexOf('/') + 1)
  const readText = async (fileName: string): Promise<string | undefined> => {
    const file = files.find(({ name }) => name === directory + fileName)
    return file && readTextFile(file)
  }
  const key = await readText(evidenceFileNames.key)
  return {
    exportFile,
    key,
    rotations: await readText(evidenceFileNames.rotations),
    checkpoint: await readText(evidenceFileNames.earlierCheckpoint),
    // Beside any other export, a file of this name can be the checkpoint of an earlier audit.
    ownCheckpoint:
      exportFile.name === directory + evidenceFileNames.export && key ? await readText(evidenceFileNames.checkpoint) : undefined,
  }
}

/** Rejects several exports, because the verdict on one of them would seem to cover the others. */
const selectExportOrArchive = (files: readonly InputFile[]): InputFile => {
  // macOS stores the attributes of each file in another file, whose name begins with `._`.
  const findByExtension = (extension: string): readonly InputFile[] =>
    files.filter(({ name }) => name.toLowerCase().endsWith(extension) && !/(^|\/)\._/.test(name))
  const exports = findByExtension('.ndjson')
  const candidates = exports.length > 0 ? exports : findByExtension('.zip')
  if (candidates.length !== 1) {
    throw new CannotVerifyError(candidates.length === 0 ? 'no-export' : 'several-exports')
  }
  return candidates[0]!
}
