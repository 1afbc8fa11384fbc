import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

/** Files of a folder that hold a text, as it is or in a form that a program would find it in. */
export const filesWith = (folder: string, text: string): readonly string[] => {
  const bytes = Buffer.from(text)
  // Of a text within another, base64 has one of three forms; the characters at its ends depend on the neighbours.
  const inBase64 = [0, 1, 2].map((before) =>
    Buffer.concat([Buffer.alloc(before), bytes])
      .toString('base64')
      .slice(Math.ceil((before * 8) / 6), Math.floor(((before + bytes.length) * 8) / 6)),
  )
  const forms = [text, bytes.toString('hex'), ...inBase64, [...text].map((c) => `\\u00${c.charCodeAt(0).toString(16)}`).join('')]
  return [...readFilesIn(folder)].filter(([, content]) => forms.some((form) => content.includes(form))).map(([file]) => file)
}

/** What a folder holds, by path. */
export const readFilesIn = (folder: string): ReadonlyMap<string, Buffer> =>
  new Map(
    readdirSync(folder, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ parentPath, name }) => join(parentPath, name))
      .map((file) => [file, readIfThere(file)]),
  )

/** A running service removes files of its own. */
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
