import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { deserialize } from 'node:v8'
import { expect } from 'vitest'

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

/** Waits until a background job has removed a string. A search blocks the event loop, which the job needs, so the pauses are long. */
export const expectNoFileContains = async (directory: string, text: string): Promise<void> => {
  await expect.poll(() => findFilesContaining(directory, text), { interval: 500 }).toEqual([])
}

/**
 * Reads every file in a directory tree into a map from path to contents. A child process reads them: closing any descriptor of a file
 * releases this process's POSIX locks on it, so reading an open SQLite file here would let another connection truncate its mapped memory.
 */
export const readFilesIn = (directory: string): ReadonlyMap<string, Buffer> =>
  deserialize(execFileSync(process.execPath, [join(import.meta.dirname, 'read-files.mjs'), directory], { maxBuffer: Infinity }))
