import type { LogRecord } from './record.js'

/** The settings in a `$$` metadata stream that the double supports. */
export interface StreamMetadata {
  readonly maxCount?: number
  /** Lower revisions are hidden from readers. */
  readonly truncateBefore?: bigint
  /** The maximum age of visible events, in seconds. */
  readonly maxAge?: number
  readonly acl?: Readonly<Record<string, string | readonly string[]>>
}

/** The `$tb` (truncate before) value that marks a stream as soft-deleted. */
export const softDeleteMarker = 9_223_372_036_854_775_807n

export const isMetastream = (stream: string): boolean => stream.startsWith('$$')
export const toMetastreamName = (stream: string): string => `$$${stream}`
export const toOriginalStreamName = (metastream: string): string => metastream.slice(2)

/** Parses a metadata event. `$tb` is read from the raw text, because the soft-delete value is too large for a JavaScript number. */
export const parseMetadata = (record: LogRecord | undefined): StreamMetadata => {
  if (!record) {
    return {}
  }
  const text = Buffer.from(record.data).toString('utf8')
  let parsed: Record<string, unknown>
  try {
    parsed = JSON.parse(text) as Record<string, unknown>
  } catch {
    return {}
  }
  const truncateBefore = /"\$tb"\s*:\s*(\d+)/.exec(text)?.[1]
  return {
    ...(typeof parsed['$maxCount'] === 'number' && { maxCount: parsed['$maxCount'] }),
    ...(typeof parsed['$maxAge'] === 'number' && { maxAge: parsed['$maxAge'] }),
    ...(truncateBefore !== undefined && { truncateBefore: BigInt(truncateBefore) }),
    ...(typeof parsed['$acl'] === 'object' && parsed['$acl'] !== null && { acl: parsed['$acl'] as NonNullable<StreamMetadata['acl']> }),
  }
}

/** Returns the same metadata with a new `$tb`. The server writes this when a client appends to a soft-deleted stream. */
export const withTruncateBefore = (record: LogRecord | undefined, truncateBefore: number): Uint8Array => {
  const previousMetadata = record ? (JSON.parse(Buffer.from(record.data).toString('utf8')) as object) : {}
  return Buffer.from(JSON.stringify({ ...previousMetadata, $tb: truncateBefore }))
}

/** Returns the first revision that readers can see. */
export const firstVisibleRevision = ({ maxCount, truncateBefore = 0n }: StreamMetadata, head: number): number =>
  Math.max(0, maxCount === undefined ? 0 : head - maxCount + 1, Number(truncateBefore))
