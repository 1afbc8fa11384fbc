import { StreamAccessDeniedError } from '#store'

const maxDeniedAttempts = 3

/**
 * Repeats a write that the store denied. A stream's ACL denies every attempt. A temporary denial must not send a callback to
 * the quarantine, where it would wait for an administrator.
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
