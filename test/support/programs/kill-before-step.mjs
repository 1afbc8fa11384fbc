// Preload this to kill a program before its nth change to a file. KILL_BEFORE_STEP counts from the first change to a path that contains
// FIRST_STEP_PATH. OTHER_FILE_SYSTEM names a directory to which nothing can be renamed from outside.
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'

const { KILL_BEFORE_STEP, FIRST_STEP_PATH = '', OTHER_FILE_SYSTEM } = process.env
const isOnOtherFileSystem = (path) => OTHER_FILE_SYSTEM !== undefined && path.startsWith(OTHER_FILE_SYSTEM)
let stepCount = 0

const countSteps = (module, name) => {
  const original = module[name]
  module[name] = (path, ...args) => {
    if (name.startsWith('rename') && isOnOtherFileSystem(path) !== isOnOtherFileSystem(args[0])) {
      throw Object.assign(new Error('cross-device link not permitted'), { code: 'EXDEV' })
    }
    const isChange = name.startsWith('write') || fs.existsSync(path)
    if (isChange && (stepCount > 0 || String(path).includes(FIRST_STEP_PATH)) && (stepCount += 1) === Number(KILL_BEFORE_STEP)) {
      process.kill(process.pid, 'SIGKILL')
    }
    return original(path, ...args)
  }
}
for (const name of ['rename', 'rm', 'cp', 'writeFile']) {
  countSteps(fs, `${name}Sync`)
  countSteps(fs.promises, name)
}
syncBuiltinESMExports()
