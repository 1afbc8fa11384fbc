import { execFileSync } from 'node:child_process'
import { closeSync, mkdirSync, openSync, rmSync, writeSync } from 'node:fs'
import { join } from 'node:path'

/** A disk that a test can fill up and free again. */
export interface FillableDisk {
  readonly directory: string
  /** @param pid the process whose writes should fail */
  fill(pid: number): void
  free(pid: number): void
  close(): void
}

export interface FullDiskSimulation {
  readonly name: string
  make(directory: string): FillableDisk
}

const tryCommand = (program: string, ...args: readonly string[]): boolean => {
  try {
    execFileSync(program, args, { stdio: 'ignore' })
    return true
  } catch {
    return false
  }
}

/** Simulates a full disk by mounting a small file system and filling it completely. Requires permission to mount. */
const smallFileSystem: FullDiskSimulation = {
  name: 'a file system without space (ENOSPC)',
  make: (parentDirectory) => {
    const directory = join(parentDirectory, 'small')
    mkdirSync(directory)
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=24m', 'tmpfs', directory])
    const filler = join(directory, 'filler')
    return {
      directory,
      fill: () => {
        const file = openSync(filler, 'w')
        try {
          // Use smaller and smaller writes to fill the last bytes.
          for (const size of [65_536, 4_096, 1]) {
            writeUntilFull(file, Buffer.alloc(size))
          }
        } finally {
          closeSync(file)
        }
      },
      free: () => rmSync(filler),
      // Unmount lazily, because a killed process may still have files open.
      close: () => void execFileSync('umount', ['-l', directory]),
    }
  },
}

const writeUntilFull = (file: number, bytes: Buffer): void => {
  try {
    while (writeSync(file, bytes) > 0) {}
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') {
      throw error
    }
  }
}

/** Simulates a full disk by limiting a process to the first 4,096 bytes of any file. Needs no privileges for the user's own processes. */
const fileSizeLimit: FullDiskSimulation = {
  name: 'a limit of the size of files (EFBIG)',
  make: (directory) => ({
    directory,
    fill: (pid) => void execFileSync('prlimit', ['--pid', String(pid), '--fsize=4096:unlimited']),
    free: (pid) => void execFileSync('prlimit', ['--pid', String(pid), '--fsize=unlimited:unlimited']),
    close: () => undefined,
  }),
}

const canMount = (): boolean => {
  const probe = join('/tmp', `room-ledger-mount-${process.pid}`)
  mkdirSync(probe, { recursive: true })
  try {
    return tryCommand('mount', '-t', 'tmpfs', '-o', 'size=1m', 'tmpfs', probe) && tryCommand('umount', probe)
  } finally {
    rmSync(probe, { recursive: true, force: true })
  }
}

/** Returns the ways of simulating a full disk that work on this machine. */
export const listFullDiskSimulations = (): readonly FullDiskSimulation[] => [
  ...(canMount() ? [smallFileSystem] : []),
  ...(tryCommand('prlimit', '--version') ? [fileSizeLimit] : []),
]
