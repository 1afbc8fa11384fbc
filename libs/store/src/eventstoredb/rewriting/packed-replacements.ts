import type { EventToAppend } from '#store'

/** The new content of a rewritten event, as a rewrite stores it. */
export type StoredReplacement = Readonly<EventToAppend> & { readonly position: string; readonly idBefore: string }

/**
 * A replacement as a range of JSON bytes. Each thread keeps every replacement and reads few of them. Parsed objects would be larger, and
 * the garbage collector reserves spare memory in proportion to the heap, which does not include buffers.
 */
export interface PackedReplacement {
  readonly position: bigint
  readonly buffer: Buffer
  readonly start: number
  readonly end: number
}

type PackedFields = [idBefore: string, id: string, type: string, data: EventToAppend['data'], metadata: EventToAppend['metadata']]

/** Packs replacements into one shared buffer. */
export const packReplacements = (replacements: readonly StoredReplacement[]): readonly PackedReplacement[] => {
  const texts = replacements.map(({ idBefore, id, type, data, metadata }) =>
    JSON.stringify([idBefore, id, type, data, metadata] satisfies PackedFields),
  )
  const buffer = Buffer.alloc(texts.reduce((bytes, text) => bytes + Buffer.byteLength(text), 0))
  let end = 0
  return replacements.map(({ position }, index) => {
    const start = end
    end += buffer.write(texts[index]!, start)
    return { position: BigInt(position), buffer, start, end }
  })
}

/** Returns new objects on each call. */
export const unpackReplacement = ({ buffer, start, end }: PackedReplacement): Omit<StoredReplacement, 'position'> => {
  const [idBefore, id, type, data, metadata] = JSON.parse(buffer.toString('utf8', start, end)) as PackedFields
  return { idBefore, id, type, data, metadata }
}
