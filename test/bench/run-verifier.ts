import { spawnSync } from 'node:child_process'
import { join } from 'node:path'

const printUsage = 'data:text/javascript,process.on("exit", () => console.error(JSON.stringify(process.resourceUsage())))'

/** Runs a build's `verify.mjs`, and returns its time, CPU time, and peak memory. */
export const runVerifier = (build: string, args: readonly string[]) => {
  const startedAt = performance.now()
  // On Linux, a direct child would inherit this process's peak memory, so a shell starts the verifier.
  const command = [process.execPath, '--import', printUsage, join(build, 'libs/audit/verify.mjs'), ...args]
  const { status, stdout, stderr } = spawnSync('sh', ['-c', '"$@"; exit', 'sh', ...command], { encoding: 'utf8' })
  const seconds = (performance.now() - startedAt) / 1000
  if (status !== 0) {
    throw new Error(`The export was not verified: ${stdout}${stderr}`)
  }
  const { userCPUTime, systemCPUTime, maxRSS } = JSON.parse(stderr)
  return { seconds, cpuSeconds: (userCPUTime + systemCPUTime) / 1e6, megabytes: maxRSS / 1024 }
}
