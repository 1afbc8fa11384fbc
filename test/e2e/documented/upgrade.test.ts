import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'

it('the upgrade guide installs the new systemd units, except one that the operator has edited', () => {
  const directory = mkdtempSync(join(tmpdir(), 'room-ledger-upgrade-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const [packaged, installed] = [join(directory, 'room-ledger/deploy/systemd'), join(directory, 'installed')]
  for (const [units, keepCount] of [
    [packaged, 7],
    [installed, 30],
  ] as const) {
    mkdirSync(units, { recursive: true })
    writeFileSync(join(units, 'room-ledger.service'), 'old\n')
    writeFileSync(join(units, 'room-ledger-backup.service'), `--keep ${keepCount}\n`)
  }
  const [, commands] = /```sh\n([^`]*npm install --global[^`]*)```/.exec(readFileSync('docs/how-to/upgrade.md', 'utf8'))!
  const script = `
    umask 077
    npm() { if [ "$1" = root ]; then echo "${directory}"; else for file in deploy/systemd/*; do cat $file > "${directory}/room-ledger/$file"; done; fi; }
    systemctl() { :; }
    ${commands!.replaceAll('/etc/systemd/system', installed)}`

  const output = execFileSync('sh', ['-ec', script], { encoding: 'utf8', env: { ...process.env, TMPDIR: directory } })

  expect(readFileSync(join(installed, 'room-ledger-backup.service'), 'utf8')).toBe('--keep 30\n')
  expect(output).toContain('room-ledger-backup.service')
  expect(statSync(join(installed, 'room-ledger.socket')).mode & 0o777).toBe(0o644)
  for (const unit of ['room-ledger.service', 'room-ledger.socket']) {
    expect(readFileSync(join(installed, unit), 'utf8')).toBe(readFileSync(join('deploy/systemd', unit), 'utf8'))
  }
})
