import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

/** Lists the files in a directory that contain a string, either verbatim or encoded as hex, base64, or Unicode escapes. */
export const findFilesContaining = (directory: string, text: string): readonly string[] => {
  const bytes = Buffer.from(text)
  // A substring has three possible base64 encodings, depending on its offset. The outermost characters depend on the neighboring bytes.
  const base64Forms = [0, 1, 2].map((offset) =>
    Buffer.concat([Buffer.alloc(offset), bytes])
      .toString('base64')
      .slice(Math.ceil((offset * 8) / 6), Math.floor(((offset + bytes.length) * 8) / 6)),
  )
  const forms = [
    text,
    bytes.toString('hex'),
    ...base64Forms,
    [...text].map((character) => `\\u00${character.charCodeAt(0).toString(16)}`).join(''),
  ]
  return [...readFilesIn(directory)].filter(([, content]) => forms.some((form) => content.includes(form))).map(([file]) => file)
}

/** Reads every file in a directory tree into a map from path to contents. */
export const readFilesIn = (directory: string): ReadonlyMap<string, Buffer> =>
  new Map(
    readdirSync(directory, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => join(parentPath, name))
      .map((file) => [file, readFileOrEmpty(file)]),
  )

/** Treats a missing file as empty, because a running service may delete its files at any time. */
const readFileOrEmpty = (file: string): Buffer => {
  try {
    return readFileSync(file)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') {
      throw error
    }
    return Buffer.alloc(0)
  }
}
