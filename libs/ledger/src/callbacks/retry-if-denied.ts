import { StreamAccessDeniedError } from '#store'

const maxDeniedAttempts = 3

/**
 * Retries a write if the store denies access. If the stream's ACL is the cause, every attempt fails. If the denial is only temporary, the
 * retry keeps the callback out of the quarantine, where it would have to wait for an administrator.
 */
export const retryIfDenied = async <Result>(write: () => Promise<Result>): Promise<Result> => {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await write()
    } catch (error) {
      if (!(error instanceof StreamAccessDeniedError) || attempt === maxDeniedAttempts) {
        throw error
      }
    }
  }
}
