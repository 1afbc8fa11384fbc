import { setTimeout as sleep } from 'node:timers/promises'
import { Backoff } from '#async'

const firstWaitMs = 500
const maxWaitMs = 60_000

/**
 * Asks again while another attempt may help, after a longer wait each time, or the one that the answer asks for.
 * @param retryAfter milliseconds that the answer asks for, 0 where it says nothing; undefined: the answer is final
 */
export const retryRequest = async <Answer>(
  ask: () => Promise<Answer>,
  retryAfter: (answer: Answer) => number | undefined,
  tries: number,
): Promise<Answer> => {
  const backoff = new Backoff({ initialMs: firstWaitMs, maxMs: maxWaitMs })
  for (let tried = 1; ; tried += 1) {
    const answer = await ask()
    const asked = retryAfter(answer)
    if (asked === undefined || tried === tries) {
      return answer
    }
    await sleep(Math.min(maxWaitMs, Math.max(asked, backoff.next())))
  }
}
