import { byteLength, vendorLimits } from '#live-engine'
import { readTextChunks } from '../import/read-text.js'
import { getErrorCode, UserError } from '../run-command.js'
import { quoteId } from './id-candidate.js'
import { readJsonIds } from './read-json-ids.js'
import { readTableIds } from './read-table-ids.js'

const maxReportedErrors = 20
/** Matches Markdown code fences, which are often left in a list that was copied from a chat or a ticket. */
const codeFence = /^```\w*[ \t]*$/gm

/**
 * Reads the distinct room IDs from a file. The file may contain one ID per line, a table, or JSON. Blank lines and lines that start with
 * `#` are skipped.
 * @throws UserError that lists the lines without a valid room ID
 */
export const readRoomIds = async (file: string): Promise<readonly string[]> => {
  const ids = new Set<string>()
  const errors: string[] = []
  const text = (await readUtf8File(file)).replace(codeFence, '')
  for (const { location, id } of readJsonIds(text, file) ?? readTableIds(text)) {
    const problem = checkRoomId(id)
    if (problem === undefined) {
      ids.add(id)
    } else {
      errors.push(`  ${location}: ${quoteId(id)} ${problem}`)
    }
  }
  if (errors.length === 0 && ids.size === 0) {
    throw new UserError(`${file} contains no room IDs.`)
  }
  if (errors.length === 0) {
    return [...ids]
  }
  const overflowNote = errors.length > maxReportedErrors ? [`  and ${errors.length - maxReportedErrors} more`] : []
  throw new UserError(
    [`${file} contains invalid room IDs, so nothing was adopted:`, ...errors.slice(0, maxReportedErrors), ...overflowNote].join('\n'),
  )
}

const readUtf8File = async (file: string): Promise<string> => {
  try {
    // The decoder strips a byte order mark. Invalid UTF-8 is an error, because replacement characters would change the IDs.
    return new TextDecoder('utf-8', { fatal: true }).decode(Buffer.concat(await Array.fromAsync(readTextChunks(file))))
  } catch (error) {
    const code = getErrorCode(error)
    const reason = code === 'ERR_ENCODING_INVALID_ENCODED_DATA' ? 'it is not valid UTF-8' : code
    throw new UserError(`${file} cannot be read (${reason})`, { cause: error })
  }
}

const checkRoomId = (id: string): string | undefined => {
  if (/\p{Cc}/u.test(id)) {
    return 'contains control characters'
  }
  const bytes = byteLength(id)
  return bytes > vendorLimits.roomIdBytes ? `has ${bytes} bytes, but the vendor allows at most ${vendorLimits.roomIdBytes}` : undefined
}
