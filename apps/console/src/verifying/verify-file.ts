import type { FileVerdict, VerifyMessage, VerifyRequest } from './file-verdict.js'

/**
 * Verifies an export in a web worker, using the same code as `room-ledger verify`. The file is read in chunks and never leaves
 * the browser.
 *
 * @param onProgress Called with a number from 0 to 1.
 * @param signal Cancels the verification. The promise then rejects with the signal's reason.
 */
export const verifyInWorker = (
  request: VerifyRequest,
  onProgress: (progress: number) => void,
  signal?: AbortSignal,
): Promise<FileVerdict> => {
  signal?.throwIfAborted()
  const worker = new Worker(new URL('./worker.ts', import.meta.url), { type: 'module' })
  const { promise, resolve, reject } = Promise.withResolvers<FileVerdict>()
  const abort = (): void => reject(signal!.reason)
  signal?.addEventListener('abort', abort)
  worker.addEventListener('message', ({ data }: MessageEvent<VerifyMessage>) => {
    if ('progress' in data) {
      onProgress(data.progress)
    } else {
      resolve(data)
    }
  })
  worker.addEventListener('error', ({ message }) => reject(new Error(message || 'The verifier could not be loaded.')))
  worker.postMessage(request)
  return promise.finally(() => {
    signal?.removeEventListener('abort', abort)
    worker.terminate()
  })
}
