import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, renameSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { programBuildDirectory, runProgram, type Program } from '../../support/programs/program.js'
import { findProgramPath } from '../../support/runner/required-programs.js'

/** These options keep ext4 from flushing anything by itself during a test. */
const ext4 = {
  mkfs: 'mkfs.ext4',
  mkfsOptions: ['-E', 'lazy_itable_init=0,lazy_journal_init=0'],
  mountOptions: 'loop,commit=600,noauto_da_alloc',
}
const xfs = { mkfs: 'mkfs.xfs', mkfsOptions: [], mountOptions: 'loop,nouuid' }
const fileSystem = process.env['POWER_FILE_SYSTEM'] === 'xfs' ? xfs : ext4
const imageBytes = 400 * 1024 * 1024

const execute = (program: string, ...args: readonly string[]): string => execFileSync(program, args, { encoding: 'utf8', stdio: 'pipe' })

/**
 * Creates a machine whose disk is a mounted image file. The image has only what was flushed, so mounting a copy of it is a reboot after a
 * power failure. The mount is in a namespace of its own, which ends with this process and then frees the loop device.
 */
export const createMachine = async () => {
  await using cleanup = new AsyncDisposableStack()
  const home = cleanup.adopt(mkdtempSync(join(tmpdir(), 'room-ledger-power-')), (path) => rmSync(path, { recursive: true }))
  const image = join(home, 'image')
  const directory = join(home, 'disk')
  mkdirSync(directory)
  writeFileSync(image, '')
  truncateSync(image, imageBytes)
  execute(fileSystem.mkfs, '-q', ...fileSystem.mkfsOptions, image)

  const holder = spawn('unshare', ['--mount', '--propagation', 'private', 'sh', '-c', 'echo && exec cat'])
  const holderExit = once(holder, 'close')
  cleanup.defer(async () => {
    holder.stdin.destroy()
    await holderExit
  })
  if (!(await Promise.race([once(holder.stdout, 'data').then(() => true), holderExit.then(() => false)]))) {
    throw new Error('the kernel refused to create a mount namespace')
  }
  const namespace = `--mount=/proc/${holder.pid}/ns/mnt`
  const mount = () => execute('nsenter', namespace, 'mount', '-o', fileSystem.mountOptions, image, directory)
  mount()
  /** Returns the path by which this process reaches a file on the disk. */
  const pathTo = (...names: readonly string[]): string => join(`/proc/${holder.pid}/root`, directory, ...names)
  const onDisk = [namespace, `--wd=${pathTo()}`]

  const programs: Program[] = []
  const killPrograms = async (): Promise<void> => {
    for (const program of programs.splice(0)) {
      // Kill the whole process group, so that the demo's sandbox cannot save its state.
      if (!program.hasEnded()) {
        process.kill(-program.pid, 'SIGKILL')
      }
      await program.ended
    }
  }
  cleanup.defer(killPrograms)
  const resources = cleanup.move()

  return {
    pathTo,
    runShell: (script: string): string => execute('nsenter', ...onDisk, 'sh', '-ec', script).trim(),
    /** @param lastFlush Kills the program as its main thread begins this flush, counted from 1. */
    run: (args: readonly string[], env: Readonly<Record<string, string>>, lastFlush?: number): Program => {
      const tracer = lastFlush ? ['strace', '-o', '/dev/null', '-e', 'trace=fsync', '-e', `inject=fsync:signal=KILL:when=${lastFlush}`] : []
      const program = runProgram(args, env, home, programBuildDirectory, ['setsid', 'nsenter', ...onDisk, ...tracer])
      programs.push(program)
      return program
    },
    /** Kills all programs, and discards everything that was not flushed. */
    cutPower: async (): Promise<void> => {
      await killPrograms()
      const copy = `${image}.copy`
      // If the kernel writes during the copy, the copy is a state that the disk never had.
      do {
        execute('cp', '--sparse=always', image, copy)
      } while (spawnSync('cmp', ['-s', image, copy]).status === 1)
      execute('nsenter', namespace, 'umount', '--lazy', directory)
      renameSync(copy, image)
      mount()
    },
    close: () => resources.disposeAsync(),
  }
}
export type Machine = Awaited<ReturnType<typeof createMachine>>

/** Returns the reason why a power failure cannot be simulated here, or undefined if it can. */
export const findSimulationObstacle = async (): Promise<string | undefined> => {
  if (process.geteuid?.() !== 0) {
    return 'needs root'
  }
  const missingNames = [fileSystem.mkfs, 'unshare', 'nsenter', 'setsid', 'strace'].filter((name) => !findProgramPath(name))
  if (missingNames.length > 0) {
    return `needs ${missingNames.join(' and ')}`
  }
  try {
    await (await createMachine()).close()
    return undefined
  } catch (error) {
    return `needs to mount a loop device: ${(error as Error).message.replaceAll(/\s+/g, ' ')}`
  }
}
