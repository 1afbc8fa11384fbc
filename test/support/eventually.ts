/**
 * Asks again until the answer pleases, for two minutes at the most; what the last answer was is the failure's message. It asks less
 * often the longer it lasts, a tenth of the time later at the most: questions cost as much as what is waited for.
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
