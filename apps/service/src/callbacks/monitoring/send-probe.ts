import { describeConnectionFailure } from '#formats'
import { postTestCallback } from '#live-engine'
import type { Settings } from '#platform'

export const probeUserAgent = 'room-ledger-probe'

/** Returns why a test callback did not reach the service, or undefined if it did. The reason contains no part of the URL. */
export const sendProbe = async (publicUrl: string, live: Settings['live'], signal: AbortSignal): Promise<string | undefined> => {
  try {
    const { outcome, status } = await postTestCallback(publicUrl, live, { headers: { 'user-agent': probeUserAgent }, signal })
    return outcome === 'arrived' || outcome === 'not-allowed' ? undefined : `HTTP ${status}`
  } catch (error) {
    const { cause, name } = error as Error
    return describeConnectionFailure((cause as NodeJS.ErrnoException | undefined)?.code ?? name)
  }
}
