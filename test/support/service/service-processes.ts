import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach } from 'vitest'
import { serve, type Program } from '../programs/program.js'

/** Registers hooks that give each test a temporary directory and kill the services that the test started. */
export const setUpServiceProcesses = () => {
  let directory: string
  let programs: Program[] = []
  beforeEach(async () => void (directory = await mkdtemp(join(tmpdir(), 'room-ledger-process-'))))
  afterEach(async () => {
    for (const program of programs) {
      program.kill('SIGKILL')
    }
    await Promise.all(programs.map(({ ended }) => ended))
    programs = []
    await rm(directory, { recursive: true, force: true, maxRetries: 10 })
  })
  return {
    getDirectory: (): string => directory,
    start: (env: Readonly<Record<string, string>>): Program => {
      const program = serve(directory, env)
      programs.push(program)
      return program
    },
  }
}
