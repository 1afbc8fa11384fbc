/**
 * Makes a projection read and emit streams whose names begin with `namePrefix`. The source itself is unchanged: it runs in a function whose
 * parameters replace the globals in `libs/store/dialect/dialect.d.ts`.
 */
export const addPrefixToSource = (source: string, namePrefix: string): string => {
  if (namePrefix === '') {
    return source
  }
  return `const namePrefix = ${JSON.stringify(namePrefix)}

const withoutPrefix = (handler) => (state, event) => {
  if (event.streamId.indexOf(namePrefix) === 0) {
    handler(state, {
      streamId: event.streamId.slice(namePrefix.length),
      eventId: event.eventId,
      eventType: event.eventType,
      sequenceNumber: event.sequenceNumber,
      bodyRaw: event.bodyRaw,
      metadataRaw: event.metadataRaw,
    })
  }
}

const fromPrefixedCategory = (category) => ({
  when: (handlers) => {
    const prefixedHandlers = {}
    for (const type of Object.keys(handlers)) {
      prefixedHandlers[type] = withoutPrefix(handlers[type])
    }
    fromCategory(namePrefix + category).when(prefixedHandlers)
  },
})

const defineProjection = (fromCategory, emit) => {
${source}
}

defineProjection(fromPrefixedCategory, (stream, type, body) => emit(namePrefix + stream, type, body))
`
}
