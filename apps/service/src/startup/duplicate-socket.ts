import { spawn, type SendHandle } from 'node:child_process'
import { once } from 'node:events'

const timeoutMs = 5_000

/** The socket is opened as unreadable, so that the child accepts no connection. */
const childScript = `
  const socket = new (require('node:net').Socket)({ fd: 3, readable: false, writable: false })
  const send = (count) => (count > 0 ? process.send('', socket._handle, () => send(count - 1)) : process.disconnect())
  process.channel.ref()
  send(Number(process.argv[1]))
`

/**
 * Returns more handles for a listening socket. Node has no dup(2), but each handle that a child process sends arrives as a new descriptor.
 * If the child fails, there are fewer handles or none.
 */
export const duplicateSocket = async (descriptor: number, count: number): Promise<readonly SendHandle[]> => {
  const handles: SendHandle[] = []
  try {
    const child = spawn(process.execPath, ['--eval', childScript, String(count)], {
      stdio: ['ignore', 'ignore', 'ignore', descriptor, 'ipc'],
      env: {},
      timeout: timeoutMs,
    })
    child.on('message', (_message, handle) => handle && handles.push(handle))
    await once(child, 'disconnect')
  } catch {
    // The original socket works alone, although more slowly.
  }
  return handles
}
