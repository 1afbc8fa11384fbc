// Finds the accounts that the placeholders in a changed text can have replaced.
import { jsonTokenPattern, tryParseJson } from '#formats'

/** One way to explain a changed text: the account behind each new placeholder, such as `erased:7`. */
export type Reading = ReadonlyMap<string, string>
export type TextPair = readonly [before: string, after: string]
type AccountCheck = (placeholder: string, account: string) => boolean

/** Matches the substitute for a whole host name, or one of a placeholder's three spellings. */
const spellingPattern = /((?<=\/\/)erased-\d+\.invalid(?![^\s/?#"'<>])|erased(?::|-|%3A)\d+)/
const escapePattern = /%[0-7][\da-fA-F]|(?:%[89a-fA-F][\da-fA-F])+|\\u[\da-fA-F]{4}|\\["\\/bfnrt]/g
/** The last character of an escape is not part of a word, as in `%20ann`. */
const wordEndPattern = /[A-Za-z\d]$(?<!%(?:25)*[\da-fA-F]{2}|(?:\\|%(?:25)*5[cC])(?:u[\da-fA-F]{4}|[bfnrt]))/
const maxEncodingLayers = 3
/** These limits bound the work for a text that a user chose. No account, and no character of it, has a longer spelling. */
const maxSpellingLength = 1_024
const maxEscapeLength = 24
const maxSeparatorLength = 256
const maxPartialReadings = 2_000

const decodeEscape = (escape: string): string => {
  try {
    return escape.startsWith('%') ? decodeURIComponent(escape) : (JSON.parse(`"${escape}"`) as string)
  } catch {
    return escape
  }
}

export const decodeUrlPath = (path: string): string => path.replace(/(?:%[\da-f]{2})+/gi, decodeEscape)

/** Lists the accounts that a text can spell. A query string may have a plus sign for a space. */
const listDecodings = (text: string): readonly string[] => {
  if (!/[%\\+]/.test(text)) {
    return [text]
  }
  const layers = [text]
  while (layers.length <= maxEncodingLayers) {
    layers.push(layers.at(-1)!.replace(escapePattern, decodeEscape))
  }
  return [...new Set(layers.flatMap((layer) => [layer, layer.replaceAll('+', ' ')]))]
}

/** True if a letter or digit precedes the offset in every layer of escapes. For example, `%\u00320` becomes `%20`, and then a space. */
const followsWord = (text: string, offset: number): boolean => {
  const preceding = text.slice(Math.max(0, offset - maxSeparatorLength), offset)
  return wordEndPattern.test(preceding.slice(-16)) && listDecodings(preceding).every((layer) => /[A-Za-z\d]/.test(layer.slice(-1)))
}

const listWordSequences = (host: string): readonly string[] => {
  const parts = host.split(/([^A-Za-z\d])/, 64).filter(Boolean)
  return parts.flatMap((_, start) => parts.slice(start).map((__, length) => parts.slice(start, start + length + 1).join('')))
}

const listReplacedAccounts = (spelling: string, replaced: string): readonly string[] => {
  if (spelling.endsWith('.invalid')) {
    return /[/?#]/.test(replaced) ? [] : [...new Set(listDecodings(replaced).flatMap(listWordSequences))]
  }
  return spelling.includes('%') && !replaced.includes('%') ? [] : listDecodings(replaced)
}

const isJsonDocument = (text: string): boolean => /^\s*["[{]/.test(text) && tryParseJson(text) !== undefined
const unquote = (token: string): string => (token.startsWith('"') ? (JSON.parse(token) as string) : token)

/** In JSON, an erasure rewrites each affected string or number as a new string. Returns those values, or else the whole text. */
export const splitChangedText = (before: string, after: string): readonly TextPair[] => {
  if (before === after || !isJsonDocument(before) || !isJsonDocument(after)) {
    return [[before, after]]
  }
  const toOutline = (json: string): string => json.replace(jsonTokenPattern, (token) => ('[]{},:'.includes(token) ? token : '0'))
  if (toOutline(before) !== toOutline(after)) {
    return [[before, after]]
  }
  const [oldTokens, newTokens] = [before.match(jsonTokenPattern)!, after.match(jsonTokenPattern)!]
  return oldTokens.flatMap((token, index) =>
    token === newTokens[index] ? [] : splitChangedText(unquote(token), unquote(newTokens[index]!)),
  )
}

interface PartialReading {
  /** How much of the earlier text is explained. */
  readonly offset: number
  readonly accounts: Reading
}

/** Returns every way in which replacing whole words with placeholders turns one text into the other. */
export const listReadings = ([before, after]: TextPair, isPossible: AccountCheck): readonly Reading[] => {
  const [prefix = '', ...parts] = after.split(spellingPattern)

  function* extend({ offset, accounts }: PartialReading, spelling: string, literal: string, isLast: boolean): Generator<PartialReading> {
    if (before.startsWith(spelling + literal, offset) && !/\d/.test(before.charAt(offset + spelling.length))) {
      // The earlier text already had this placeholder.
      yield { offset: offset + spelling.length + literal.length, accounts }
      return
    }
    const isInsideWord = followsWord(before, offset) || /^[A-Za-z]/.test(literal)
    if (isInsideWord || (spelling.includes('-') && !before.includes('//'))) {
      return
    }
    const placeholder = spelling.replace(/-|%3A/, ':').replace('.invalid', '')
    const firstEnd = isLast ? before.length - literal.length : 0
    const knownAccount = accounts.get(placeholder)
    const isKnownWord = knownAccount !== undefined && !spelling.endsWith('.invalid')
    const maxLength = isKnownWord ? Math.min(maxSpellingLength, knownAccount.length * maxEscapeLength) : maxSpellingLength
    for (let end = Math.max(offset + 1, firstEnd); end <= Math.min(before.length, offset + maxLength); end += 1) {
      for (const account of before.startsWith(literal, end) ? listReplacedAccounts(spelling, before.slice(offset, end)) : []) {
        if (knownAccount === undefined ? isPossible(placeholder, account) : knownAccount === account) {
          yield { offset: end + literal.length, accounts: new Map(accounts).set(placeholder, account) }
        }
      }
    }
  }

  let readings: readonly PartialReading[] = before.startsWith(prefix) ? [{ offset: prefix.length, accounts: new Map() }] : []
  for (let index = 0; index < parts.length; index += 2) {
    const extended: PartialReading[] = []
    for (const reading of readings) {
      if (extended.length < maxPartialReadings) {
        extended.push(...extend(reading, parts[index]!, parts[index + 1]!, index + 2 === parts.length))
      }
    }
    readings = extended
  }
  return readings.filter(({ offset, accounts }) => offset === before.length && accounts.size > 0).map(({ accounts }) => accounts)
}
