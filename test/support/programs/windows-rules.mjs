// Preload this file to give a program on Linux the platform name of Windows, and two of its rules: an open file cannot be renamed or
// replaced, and a handle that appends cannot truncate. With KEEPS_PLATFORM, the program meets the rules unprepared.
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'

const createDenial = (syscall) => Object.assign(new Error(`EPERM: operation not permitted, ${syscall}`), { code: 'EPERM', syscall })

const identifyFile = (path) => {
  const stats = fs.statSync(path, { throwIfNoEntry: false })
  return stats && `${stats.dev}:${stats.ino}`
}

const assertClosed = (...paths) => {
  const openFiles = fs.readdirSync('/proc/self/fd').map((descriptor) => identifyFile(`/proc/self/fd/${descriptor}`))
  if (paths.map(identifyFile).some((file) => file !== undefined && openFiles.includes(file))) {
    throw createDenial('rename')
  }
}

const { renameSync } = fs
const { open, rename } = fs.promises
fs.renameSync = (from, to) => {
  assertClosed(from, to)
  renameSync(from, to)
}
fs.promises.rename = async (from, to) => {
  assertClosed(from, to)
  await rename(from, to)
}
fs.promises.open = async (path, flags, mode) => {
  const handle = await open(path, flags, mode)
  if (typeof flags === 'string' ? flags.includes('a') : flags & fs.constants.O_APPEND) {
    handle.truncate = () => Promise.reject(createDenial('ftruncate'))
  }
  return handle
}
syncBuiltinESMExports()

if (!process.env.KEEPS_PLATFORM) {
  Object.defineProperty(process, 'platform', { value: 'win32' })
}
