import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { serviceNodeFlags } from '../../apps/cli/src/node-flags.js'
import { readCodeBlock } from '../support/programs/documented-programs.js'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { readChartMemoryLimitMb } from './support/chart.js'

const unitFile = 'deploy/systemd/room-ledger.service'
const unit = Object.fromEntries([...readFileSync(unitFile, 'utf8').matchAll(/^(\w+)=(.*)$/gm)].map(([, name, value]) => [name, value]))

withRequiredPrograms(['systemd-analyze'], 'the systemd unit', () => {
  it('the systemd unit passes systemd-analyze verify without a warning', () => {
    const { status, stderr } = spawnSync('systemd-analyze', ['verify', unitFile, 'deploy/systemd/room-ledger.socket'], { encoding: 'utf8' })

    // The command also reports on the machine's own units.
    expect([status, stderr.split('\n').filter((line) => line.includes('room-ledger'))]).toEqual([0, []])
  })

  it('the systemd unit has a security exposure score of at most 2 out of 10', () => {
    const args = ['security', '--offline=true', '--threshold=20', unitFile]
    const { status, stdout } = spawnSync('systemd-analyze', args, { encoding: 'utf8' })

    expect(status, stdout).toBe(0)
  })
})

it('the systemd unit lets the service write to the data directory that the guide configures', async () => {
  expect(await readCodeBlock('docs/how-to/go-to-production.md', '--data-dir')).toContain(`--data-dir /var/lib/${unit['StateDirectory']}/`)
})

it('the systemd unit has the same memory limit as the Helm chart', () => {
  expect(unit['MemoryMax']).toBe(`${readChartMemoryLimitMb() / 1024}G`)
})

it("the systemd unit sets the service's Node flags", () => {
  expect(readFileSync(unitFile, 'utf8')).toContain(`Environment="NODE_OPTIONS=${serviceNodeFlags.join(' ')}"`)
})

it('the systemd unit pauses after an invalid setting, because a waiting connection would start the service again at once', () => {
  const script = /^\/bin\/sh -c '(.*)'$/.exec(unit['ExecStopPost'])![1]!.replaceAll('$$', '$')
  const runAfter = (EXIT_STATUS: string) =>
    spawnSync('/bin/sh', ['-c', `sleep() { echo $1; }; ${script}`], { env: { EXIT_STATUS }, encoding: 'utf8' })

  expect(unit).not.toHaveProperty('RestartPreventExitStatus')
  expect(runAfter('78')).toMatchObject({ status: 0, stdout: '5\n' })
  expect(runAfter('0')).toMatchObject({ status: 0, stdout: '' })
})

it("the systemd unit keeps Node's compile cache across restarts", () => {
  expect(readFileSync(unitFile, 'utf8')).toContain(`Environment=NODE_COMPILE_CACHE=/var/cache/${unit['CacheDirectory']}\n`)
})
