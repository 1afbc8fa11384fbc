/**
 * Polls until the result satisfies the predicate. After two minutes, it throws an error that includes the last result.
 * The interval is a tenth of the elapsed time (10 to 250 ms), because polling competes for CPU with the awaited work.
 */
export const eventually = async <T>(ask: () => T | Promise<T>, pleases: (answer: T) => boolean = Boolean): Promise<T> => {
  const begun = Date.now()
  for (;;) {
    const answer = await ask()
    if (pleases(answer)) {
      return answer
    }
    const waited = Date.now() - begun
    if (waited > 120_000) {
      throw new Error(`not in time; the last answer was ${JSON.stringify(answer)}`)
    }
    await new Promise((resolve) => setTimeout(resolve, Math.min(Math.max(10, waited / 10), 250)))
  }
}
