const sharedForMs = 1_000

/** Concurrent callers share one answer. */
export const shareAnswer = <Value>(ask: () => Promise<Value>): (() => Promise<Value>) => {
  let asked: { readonly answer: Promise<Value>; readonly at: number } | undefined
  return () => {
    const now = performance.now()
    // A call that hangs must not hold up all later ones.
    if (!asked || now - asked.at > sharedForMs) {
      const answer = ask()
      asked = { answer, at: now }
      const over = () => void (asked?.answer === answer && (asked = undefined))
      answer.then(over, over)
    }
    return asked.answer
  }
}

/** Reuses an answer for so many milliseconds. */
export const atMostEvery = <Value>(ms: number, ask: () => Promise<Value>): (() => Promise<Value>) => {
  let answer: Promise<Value> | undefined
  let at = -Infinity
  return () => {
    if (!answer || performance.now() - at > ms) {
      at = performance.now()
      answer = ask()
    }
    return answer
  }
}
