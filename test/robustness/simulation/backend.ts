import { signCallback } from '#live-engine/wire'
import { startReceiver } from '../../support/servers/receiver.js'
import { token } from '../../support/service/test-settings.js'
import { clock } from './clock.js'

/** Starts a backend that rejects expired signatures, as the vendor recommends. */
export const startBackend = async () => {
  const acceptedBodies = new Set<string>()
  let version = 0
  let isDown = false
  const receiver = await startReceiver(({ url, body }) => {
    const query = new URLSearchParams(url.split('?')[1])
    const time = Number(query.get('RequestTime'))
    if (isDown) {
      return 503
    }
    if (query.get('version') !== String(version)) {
      return 404
    }
    if (query.get('Sign') !== signCallback(token, time) || Math.abs(clock.now() - time * 1000) > 60_000) {
      return 401
    }
    acceptedBodies.add(body)
    return 200
  })
  return {
    acceptedBodies,
    getUrl: () => `${receiver.url}?version=${version}`,
    /** The old URL stops working. */
    move: () => void (version += 1),
    setDown: (value: boolean) => void (isDown = value),
    close: receiver.close,
  }
}
