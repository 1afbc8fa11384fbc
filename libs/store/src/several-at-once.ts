/** As many appends as share a commit. */
const maxAtOnce = 500

/** Does the work for each, so many at a time. @throws the first error, once none is under way any more */
export const severalAtOnce = async <T>(all: readonly T[], work: (one: T) => Promise<unknown>, atOnce = maxAtOnce): Promise<void> => {
  const left = all.values()
  const lane = async (): Promise<void> => {
    for (const one of left) await work(one)
  }
  const lanes = await Promise.allSettled(Array.from({ length: Math.min(atOnce, all.length) }, lane))
  const failed = lanes.find((one) => one.status === 'rejected')
  if (failed) throw failed.reason
}
