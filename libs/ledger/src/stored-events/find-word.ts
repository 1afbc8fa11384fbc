/** An occurrence of a word, as offsets into the original text. */
export interface Span {
  readonly start: number
  readonly end: number
}

/**
 * Text whose escapes have been decoded. `offsets` gives the original position of each character and of the end of the text. For example,
 * `a%20b` decodes to `a b` with the offsets `[0, 1, 4, 5]`.
 */
interface DecodedText {
  readonly text: string
  readonly offsets: readonly number[]
}

/** The maximum number of encoding layers to decode. In a URL nested in another URL, `@` becomes `%2540`, and JSON can add a third layer. */
const maxEncodingLayers = 3

const continuationByte = '%[89abAB][\\da-fA-F]'
/** Matches one percent-encoded UTF-8 character or one JSON escape. */
const escapePattern = new RegExp(
  [
    '%[0-7][\\da-fA-F]',
    `%[cdCD][\\da-fA-F]${continuationByte}`,
    `%[eE][\\da-fA-F](?:${continuationByte}){2}`,
    `%[fF][0-4](?:${continuationByte}){3}`,
    '\\\\u[\\da-fA-F]{4}',
    '\\\\["\\\\/bfnrt]',
  ].join('|'),
  'g',
)

/** Matches an erased account's alias, such as `erased:7`, and its URL forms, such as `erased-7` and `erased%3A7`. */
const aliasSource = 'erased(?::|-|%(?:25)*3[Aa])\\d+'

const decodeEscape = (escape: string): string => {
  try {
    return escape.startsWith('%') ? decodeURIComponent(escape) : (JSON.parse(`"${escape}"`) as string)
  } catch {
    // The bytes are not valid UTF-8.
    return escape
  }
}

const decodeOneLayer = ({ text, offsets }: DecodedText): DecodedText => {
  const decodedOffsets: number[] = []
  let copiedUpTo = 0
  const copyOffsets = (end: number): void => {
    for (; copiedUpTo < end; copiedUpTo += 1) {
      decodedOffsets.push(offsets[copiedUpTo]!)
    }
  }
  const decodedText = text.replace(escapePattern, (escape: string, index: number) => {
    const character = decodeEscape(escape)
    copyOffsets(index + character.length)
    copiedUpTo = index + escape.length
    return character
  })
  copyOffsets(text.length + 1)
  return { text: decodedText, offsets: decodedOffsets }
}

/** Returns the text itself, followed by the result of decoding each layer of escapes. */
const decodeLayers = (text: string): readonly DecodedText[] => {
  const layers: DecodedText[] = [{ text, offsets: Array.from({ length: text.length + 1 }, (_, index) => index) }]
  while (layers.length <= maxEncodingLayers) {
    const previous = layers.at(-1)!
    const next = decodeOneLayer(previous)
    if (next.text === previous.text) {
      break
    }
    layers.push(next)
  }
  return layers
}

const removeOverlaps = (spans: readonly Span[]): readonly Span[] => {
  const result: Span[] = []
  for (const span of spans.toSorted((a, b) => a.start - b.start)) {
    if (span.start >= (result.at(-1)?.end ?? 0)) {
      result.push(span)
    }
  }
  return result
}

/**
 * Creates a function that finds a whole word in a text. A whole word has no adjacent ASCII letter or digit, so `ann` is found in `live_ann`
 * but not in `anna`. The search is case-sensitive, includes percent-encoded and JSON-escaped spellings, and skips aliases such as
 * `erased:7`.
 */
export const createWordFinder = (word: string): ((text: string) => readonly Span[]) => {
  const createPattern = (wordSource: string): RegExp => {
    const wholeWord = `(?<![A-Za-z0-9])(${wordSource})(?![A-Za-z0-9])`
    const containsAlias = new RegExp(aliasSource).test(word)
    return new RegExp(containsAlias ? wholeWord : `${aliasSource}|${wholeWord}`, 'g')
  }
  const textPattern = createPattern(RegExp.escape(word))
  // A query string may spell a space as a plus sign.
  const urlPattern = createPattern(word.split(' ').map(RegExp.escape).join('[ +]'))

  return (text) => {
    const isUrl = text.includes('://') || text.startsWith('/')
    const findIn = (layer: string): readonly Span[] =>
      [...layer.matchAll(isUrl ? urlPattern : textPattern)]
        .filter((match) => match[1] !== undefined)
        .map((match) => ({ start: match.index, end: match.index + match[0].length }))
    if (text.search(escapePattern) < 0) {
      return findIn(text)
    }

    const layers = decodeLayers(text)
    const spans = layers.flatMap(({ text: layer, offsets }) =>
      findIn(layer).map(({ start, end }) => ({ start: offsets[start]!, end: offsets[end]! })),
    )
    const boundaries = new Set(layers.at(-1)!.offsets)
    // Ignore a match inside an escape, such as `20` in `%20`. Outside a URL, text may only look like an escape, so accept a match that
    // extends beyond it. Examples are `10086` in `50%10086` and `bob` in `C:\bob`.
    const isWord = ({ start, end }: Span): boolean => {
      if (!boundaries.has(end)) {
        return false
      }
      const extendsPastEscape = Array.from({ length: end - start }, (_, index) => start + index).some((offset) => boundaries.has(offset))
      return boundaries.has(start) || (!isUrl && extendsPastEscape)
    }
    return removeOverlaps(spans.filter(isWord))
  }
}

/** Creates a function that returns the words that one of the texts equals, or contains by the rules of `createWordFinder`. */
export const createWordListFinder = (words: readonly string[]): ((texts: readonly string[]) => readonly string[]) => {
  // A space has a second spelling, so only the part before it is certain to appear as it is.
  const finders = words.map((word) => ({ word, start: word.split(' ')[0]!, find: createWordFinder(word) }))
  const listLayers = (text: string): readonly string[] =>
    text.search(escapePattern) < 0 ? [text] : decodeLayers(text).map((layer) => layer.text)

  return (texts) => {
    // One plain search rules out most words, so that a long list costs little more than a single word.
    const allLayers = texts.flatMap(listLayers).join('\n')
    return finders
      .filter(({ word, start, find }) => allLayers.includes(start) && texts.some((text) => text === word || find(text).length > 0))
      .map(({ word }) => word)
  }
}
