import { startReceiver } from '../../support/servers/receiver.js'

/** Starts a webhook receiver that can move, and that demands a token. */
export const startMovingReceiver = async () => {
  /** The cursors of the accepted events, in the order of their arrival. */
  const acceptedCursors: string[] = []
  let version = 0
  let tokenVersion = 0
  let formerStatus = 404
  const getToken = () => `Bearer ${tokenVersion}`
  const receiver = await startReceiver(({ url, headers, body }) => {
    if (!url.endsWith(`?version=${version}`)) {
      return formerStatus
    }
    if (headers.authorization !== getToken()) {
      return 401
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
    getToken,
    replaceToken: (): void => void (tokenVersion += 1),
    close: receiver.close,
  }
}
