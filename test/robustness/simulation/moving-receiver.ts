import { startReceiver } from '../../support/servers/receiver.js'

/** Starts a webhook receiver that can move. */
export const startMovingReceiver = async () => {
  /** The cursors of the accepted events, in the order of their arrival. */
  const acceptedCursors: string[] = []
  let version = 0
  let formerStatus = 404
  const receiver = await startReceiver(({ url, body }) => {
    if (!url.endsWith(`?version=${version}`)) {
      return formerStatus
    }
    acceptedCursors.push(JSON.parse(body).cursor)
    return 204
  })
  return {
    acceptedCursors,
    getUrl: () => `${receiver.url}?version=${version}`,
    /** @param status The response of all former URLs from now on. */
    move: (status: number): void => {
      version += 1
      formerStatus = status
    },
    close: receiver.close,
  }
}
