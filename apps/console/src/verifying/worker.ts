import { verifyOnThisThread } from './check-file.js'
import type { VerifyMessage, VerifyRequest } from './file-verdict.js'

// The verification worker. It receives a file, posts progress updates, and finally posts the verdict.

const reply = (message: VerifyMessage): void => postMessage(message)

addEventListener('message', ({ data }: MessageEvent<VerifyRequest>) => {
  // Use `reportError`, because an unhandled rejection would not fire the worker's `error` event on the page.
  verifyOnThisThread(data, (progress) => reply({ progress }))
    .then(reply)
    .catch(reportError)
})
