import type { FileVerdict, Reply, Task, Trusted } from './file-verdict.js'

export type { FileVerdict, Trusted }

/**
 * Verifies an export in a thread of its own, by the code of `room-ledger verify`. The file is read piece by piece and leaves
 * the browser at no time.
 *
 * @param onProgress told after each MB
 * @param signal ends it; the promise is then rejected with the signal's reason
 * @returns sentences in no language yet, the verdict first: `say(sentence)` gives the English, `say(sentence, chinese)` the Chinese
 */
export const verifyFile = (
  file: File,
  trusted: Trusted,
  onProgress: (bytesRead: number, total: number) => void = () => {},
  signal?: AbortSignal,
): Promise<FileVerdict> => {
  signal?.throwIfAborted()
  const worker = new Worker(new URL('./worker.ts', import.meta.url), { type: 'module' })
  const { promise, resolve, reject } = Promise.withResolvers<FileVerdict>()
  const abort = (): void => reject(signal!.reason)
  signal?.addEventListener('abort', abort)
  worker.addEventListener('message', ({ data }: MessageEvent<Reply>) => {
    if ('bytesRead' in data) {
      onProgress(data.bytesRead, file.size)
    } else {
      resolve(data)
    }
  })
  worker.addEventListener('error', ({ message }) => reject(new Error(message || 'the verifier could not be loaded')))
  worker.postMessage({ file, trusted } satisfies Task)
  return promise.finally(() => {
    signal?.removeEventListener('abort', abort)
    worker.terminate()
  })
}
