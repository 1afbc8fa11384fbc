import { jsonTokenPattern, tryParseJson } from '#formats'
import { createWordFinder, type Span } from './find-word.js'

/** The number of characters that an excerpt shows on each side of a match. */
const excerptRadius = 30

/**
 * Matches the parts of a URL in which a colon is a delimiter: the scheme, user, host, and port. In these parts, the alias `erased:7` must
 * be written as `erased-7`.
 */
const urlOriginPattern = /(?<![A-Za-z\d+.-])[A-Za-z][A-Za-z\d+.-]*(?=:\/\/)|(?<=^\/\/|:\/\/)[^\s/?#"'<>]+/g

export interface ReplacementResult {
  readonly text: string
  /** One excerpt of the original text for each match. */
  readonly excerpts: readonly string[]
}

const toExcerpt = (text: string, { start, end }: Span): string => {
  const from = Math.max(0, start - excerptRadius)
  const to = end + excerptRadius
  return `${from > 0 ? '…' : ''}${text.slice(from, to).toWellFormed()}${to < text.length ? '…' : ''}`
}

const isJsonDocument = (text: string): boolean => /^\s*["[{]/.test(text) && tryParseJson(text) !== undefined

/** Creates a function that replaces each whole-word occurrence of an account with its alias. Valid JSON and URLs stay valid. */
export const createWordReplacer = (account: string, alias: string): ((text: string) => ReplacementResult) => {
  const findAccount = createWordFinder(account)
  const hostAlias = alias.replace(':', '-')

  /** Replaces the whole host if the alias has made it invalid. For example, erasing `1` turns `10.1.0.2` into `erased-7.invalid`. */
  const repairHost = (host: string): string => (host.includes(hostAlias) && !URL.canParse(`http://${host}`) ? `${hostAlias}.invalid` : host)

  const replaceInPlainText = (text: string): ReplacementResult => {
    const spans = findAccount(text)
    if (spans.length === 0) {
      return { text, excerpts: [] }
    }
    const origins = [...text.matchAll(urlOriginPattern)]
    const spellAlias = ({ start, end }: Span): string => {
      if (origins.some((origin) => start >= origin.index && start < origin.index + origin[0].length)) {
        return hostAlias
      }
      const match = text.slice(start, end)
      return match !== account && match.includes('%') ? encodeURIComponent(alias) : alias
    }
    const parts = spans.map((span, index) => text.slice(spans[index - 1]?.end ?? 0, span.start) + spellAlias(span))
    const replaced = parts.join('') + text.slice(spans.at(-1)!.end)
    return { text: replaced.replace(urlOriginPattern, repairHost), excerpts: spans.map((span) => toExcerpt(text, span)) }
  }

  /**
   * Replaces the account in JSON one token at a time, which preserves the formatting and long numbers. A number that contains the account
   * becomes a string. For example, erasing `42` turns `{"host":42}` into `{"host":"erased:7"}`.
   */
  const replaceInJson = (json: string): ReplacementResult => {
    const excerpts: string[] = []
    const text = json.replace(jsonTokenPattern, (token: string, start: number) => {
      if (/^[[\]{},:]$/.test(token)) {
        return token
      }
      const result = token.startsWith('"') ? replace(JSON.parse(token) as string) : replaceInPlainText(token)
      const isShort = token.length <= account.length + excerptRadius
      for (const excerpt of result.excerpts) {
        excerpts.push(isShort ? toExcerpt(json, { start, end: start + token.length }) : excerpt)
      }
      return result.excerpts.length === 0 ? token : JSON.stringify(result.text)
    })
    return { text, excerpts }
  }

  const replace = (text: string): ReplacementResult =>
    text !== account && isJsonDocument(text) ? replaceInJson(text) : replaceInPlainText(text)
  return replace
}

/** Returns true if the text contains the account as a whole word, even if the account is percent-encoded or JSON-escaped. */
export const containsAccount = (text: string, account: string): boolean => createWordFinder(account)(text).length > 0
