export interface SseMessage {
  /** The last event ID, which may have been set by an earlier event. */
  readonly id: string
  readonly event: string
  readonly data: string
}

export interface SseParserOptions {
  readonly lastEventId?: string | undefined
  readonly onMessage: (message: SseMessage) => void
  readonly onComment?: (comment: string) => void
}

/**
 * Parses server-sent events from chunks of text (https://html.spec.whatwg.org/multipage/server-sent-events.html).
 * The popular parser package cannot be used here. It has a `source` export condition, as this project does, which resolves to
 * TypeScript that Node refuses to run inside `node_modules`.
 */
export const createSseParser = ({ lastEventId, onMessage, onComment = () => undefined }: SseParserOptions) => {
  let dispatchedId = lastEventId
  let id = lastEventId
  let event = ''
  let data: string[] = []
  let partialLine = ''
  let isMidEvent = false

  /** Completes an event when its blank line arrives. The ID takes effect even if the event has no data. */
  const dispatch = (): void => {
    dispatchedId = id
    if (data.length > 0) {
      onMessage({ id: dispatchedId ?? '', event: event || 'message', data: data.join('\n') })
    }
    event = ''
    data = []
    isMidEvent = false
  }

  const parseLine = (line: string): void => {
    if (line === '') {
      return dispatch()
    }
    const colon = line.indexOf(':')
    const value = colon < 0 ? '' : line.slice(line[colon + 1] === ' ' ? colon + 2 : colon + 1)
    if (colon === 0) {
      return onComment(value)
    }
    isMidEvent = true
    switch (colon < 0 ? line : line.slice(0, colon)) {
      case 'id':
        if (!value.includes('\0')) {
          id = value
        }
        return
      case 'event':
        event = value
        return
      case 'data':
        data.push(value)
    }
  }

  return {
    lastEventId: (): string | undefined => dispatchedId,
    /** Whether the parser is in the middle of an event. */
    isMidEvent: (): boolean => isMidEvent || partialLine !== '',
    feed: (chunk: string): void => {
      const text = partialLine + chunk
      // A trailing CR may be the first half of a CRLF, so it waits for the next chunk.
      const lines = text.split(text.endsWith('\r') ? /\r\n|\n|\r(?!$)/ : /\r\n|\n|\r/)
      partialLine = lines.pop()!
      for (const line of lines) {
        parseLine(line)
      }
    },
  }
}
