import { closeSync, copyFileSync, existsSync, openSync, readdirSync, readSync, rmSync, statSync, truncateSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import type { SeededRandom } from '../../double/seeded-random.js'

export interface FileDamage {
  readonly file: string
  readonly kind: 'truncate' | 'flip-bit' | 'zero-sector' | 'delete'
  readonly offset: number
}

const kinds = ['truncate', 'flip-bit', 'flip-bit', 'flip-bit', 'zero-sector', 'delete'] as const

/** Damages a random database file at a random offset: truncates it, flips a bit, zeroes a sector, or deletes it. */
export const damageRandomFile = (directory: string, random: SeededRandom): FileDamage => {
  const files = readdirSync(directory)
    .filter((name) => /\.db(-wal|-head|-shm)?$/.test(name) && statSync(join(directory, name)).size > 0)
    .toSorted()
  const file = files[Math.floor(random() * files.length)]!
  const path = join(directory, file)
  const offset = Math.floor(random() * statSync(path).size)
  const kind = kinds[Math.floor(random() * kinds.length)]!
  if (kind === 'truncate') {
    truncateSync(path, offset)
  } else if (kind === 'delete') {
    rmSync(path)
  } else if (kind === 'zero-sector') {
    overwrite(path, offset - (offset % 512), () => Buffer.alloc(512))
  } else {
    overwrite(path, offset, (original) => Buffer.from([original[0]! ^ (1 << Math.floor(random() * 8))]))
  }
  return { file, kind, offset }
}

const overwrite = (path: string, offset: number, transform: (original: Buffer) => Buffer): void => {
  const file = openSync(path, 'r+')
  try {
    const original = Buffer.alloc(512)
    const length = readSync(file, original, 0, 512, offset)
    const replacement = transform(original.subarray(0, length))
    writeSync(file, replacement, 0, Math.min(replacement.length, length), offset)
  } finally {
    closeSync(file)
  }
}

/** Copies a store's files in the state that a kill would leave them in right now. */
export const copyStore = (from: string, to: string): void => {
  for (const suffix of ['', '-wal', '-shm', '-head']) {
    if (existsSync(from + suffix)) {
      copyFileSync(from + suffix, to + suffix)
    }
  }
}
