import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

/** Lists the files in a directory that contain a string, either verbatim or encoded as hex, base64, or Unicode escapes. */
export const filesWith = (folder: string, text: string): readonly string[] => {
  const bytes = Buffer.from(text)
  // A substring has three possible base64 encodings, depending on its offset. The outermost characters depend on the neighboring bytes.
  const inBase64 = [0, 1, 2].map((before) =>
    Buffer.concat([Buffer.alloc(before), bytes])
      .toString('base64')
      .slice(Math.ceil((before * 8) / 6), Math.floor(((before + bytes.length) * 8) / 6)),
  )
  const forms = [text, bytes.toString('hex'), ...inBase64, [...text].map((c) => `\\u00${c.charCodeAt(0).toString(16)}`).join('')]
  return [...readFilesIn(folder)].filter(([, content]) => forms.some((form) => content.includes(form))).map(([file]) => file)
}

/** Reads every file in a directory tree into a map from path to contents. */
export const readFilesIn = (folder: string): ReadonlyMap<string, Buffer> =>
  new Map(
    readdirSync(folder, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => join(parentPath, name))
      .map((file) => [file, readIfThere(file)]),
  )

/** Treats a missing file as empty, because a running service may delete its files at any time. */
const readIfThere = (file: string): Buffer => {
  try {
    return readFileSync(file)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') {
      throw error
    }
    return Buffer.alloc(0)
  }
}
