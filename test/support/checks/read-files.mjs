// Prints a serialized map from path to contents for every file in a directory tree. See `readFilesIn` in file-search.ts.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { serialize } from 'node:v8'

/** Treats a missing file as empty, because a running service may delete its files at any time. */
const readFileOrEmpty = (file) => {
  try {
    return readFileSync(file)
  } catch (error) {
    if (error.code !== 'ENOENT') {
      throw error
    }
    return Buffer.alloc(0)
  }
}

const files = readdirSync(process.argv[2], { recursive: true, withFileTypes: true })
  .filter((entry) => entry.isFile())
  .map(({ parentPath, name }) => join(parentPath, name))
process.stdout.write(serialize(new Map(files.map((file) => [file, readFileOrEmpty(file)]))))
