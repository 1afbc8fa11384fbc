import type { FileVerdict, VerifyMessage, VerifyRequest, VerificationTrustOptions } from './file-verdict.js'

export type { FileVerdict, VerificationTrustOptions as Trusted }

/**
 * Verifies an export in a web worker, using the same code as `room-ledger verify`. The file is read in chunks and never leaves
 * the browser.
 *
 * @param onProgress Called after each megabyte.
 * @param signal Cancels the verification. The promise then rejects with the signal's reason.
 * @returns The verdict, with sentences that are not yet translated. Use `formatVerdict` to render them in English or Chinese.
 */
export const verifyFile = (
  file: File,
  trusted: VerificationTrustOptions,
  onProgress: (bytesRead: number, total: number) => void = () => {},
  signal?: AbortSignal,
): Promise<FileVerdict> => {
  signal?.throwIfAborted()
  const worker = new Worker(new URL('./worker.ts', import.meta.url), { type: 'module' })
  const { promise, resolve, reject } = Promise.withResolvers<FileVerdict>()
  const abort = (): void => reject(signal!.reason)
  signal?.addEventListener('abort', abort)
  worker.addEventListener('message', ({ data }: MessageEvent<VerifyMessage>) => {
    if ('bytesRead' in data) {
      onProgress(data.bytesRead, file.size)
    } else {
      resolve(data)
    }
  })
  worker.addEventListener('error', ({ message }) => reject(new Error(message || 'The verifier could not be loaded.')))
  worker.postMessage({ file, trusted } satisfies VerifyRequest)
  return promise.finally(() => {
    signal?.removeEventListener('abort', abort)
    worker.terminate()
  })
}
