import { execFile } from 'node:child_process'
import { chmod, mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { root } from './support/compose-model.js'

/**
 * A fake es-gencert-cli 1.0.2. Like the real tool, it takes the same options, rejects an existing directory, and sets the same file
 * modes. Its certificates are plain text that names the subject and the signer.
 */
const fakeCertificateTool = `#!/usr/bin/env bash
set -eu
command=$1; shift
while [ $# -gt 0 ]; do case $1 in
  -out) out=$2 ;; -ca-certificate) ca=$2 ;; -ca-key) key=$2 ;; -dns-names) dns=$2 ;; -ip-addresses) ip=$2 ;; *) exit 64 ;;
esac; shift 2; done
mkdir "$out" || exit 1
number=$(cat "$COUNTER" 2>/dev/null || echo 0); number=$((number + 1)); echo $number > "$COUNTER"
if [ "$command" = create-ca ]; then
  echo "authority $number" > "$out/ca.crt"; echo "key of authority $number" > "$out/ca.key"; chmod 444 "$out/ca.crt"; chmod 400 "$out/ca.key"
else
  [ "key of $(cat "$ca")" = "$(cat "$key")" ] || exit 1
  echo "$number for $dns $ip by $(cat "$ca")" > "$out/node.crt"; echo "key $number" > "$out/node.key"; chmod 444 "$out/node.crt"; chmod 400 "$out/node.key"
fi
`

describe('the certificate script', () => {
  let directory: string
  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), 'room-ledger-certificates-'))
    for (const name of ['bin', 'authority', 'trusted', 'nodes/node1', 'nodes/node2']) {
      await mkdir(join(directory, name), { recursive: true })
    }
    await writeFile(join(directory, 'bin/es-gencert-cli'), fakeCertificateTool)
    await chmod(join(directory, 'bin/es-gencert-cli'), 0o755)
  })
  afterEach(() => rm(directory, { recursive: true, force: true }))

  const run = (...args: string[]) =>
    promisify(execFile)('bash', [join(root, 'deploy/cluster/make-certificates.sh'), ...args], {
      env: {
        PATH: `${join(directory, 'bin')}:${process.env['PATH']}`,
        COUNTER: join(directory, 'counter'),
        AUTHORITY: join(directory, 'authority'),
        TRUSTED: join(directory, 'trusted'),
        NODES_FOLDER: join(directory, 'nodes'),
        NODES: 'node1 node2',
        NODE_OWNER: `${process.getuid!()}:${process.getgid!()}`,
      },
    })
  const readText = async (file: string): Promise<string> => (await readFile(join(directory, file), 'utf8')).trim()
  const readNodeCertificates = () => Promise.all([readText('nodes/node1/node.crt'), readText('nodes/node2/node.crt')])
  const readTrustStore = async () => ({
    files: await readdir(join(directory, 'trusted/authorities')),
    all: await readText('trusted/ca.crt'),
  })

  it('creates a CA and a certificate for each node on the first run', async () => {
    await run()
    expect(await readNodeCertificates()).toEqual([
      '2 for node1,localhost 127.0.0.1 by authority 1',
      '3 for node2,localhost 127.0.0.1 by authority 1',
    ])
    expect(await readText('nodes/node1/node.key')).toBe('key 2')
    expect(await readTrustStore()).toEqual({ files: ['current.crt'], all: 'authority 1' })
    const readMode = async (file: string): Promise<number> => (await stat(join(directory, file))).mode & 0o777
    expect([await readMode('nodes/node1/node.key'), await readMode('nodes/node1/node.crt'), await readMode('trusted/ca.crt')]).toEqual([
      0o400, 0o444, 0o644,
    ])
  })

  it('creates only the certificates that are missing', async () => {
    await run()
    await run('make')
    expect(await readNodeCertificates()).toEqual([expect.stringMatching(/^2 /), expect.stringMatching(/^3 /)])
    await rm(join(directory, 'nodes/node2'), { recursive: true })
    await mkdir(join(directory, 'nodes/node2'))
    await run('make')
    expect(await readNodeCertificates()).toEqual([expect.stringMatching(/^2 /), expect.stringMatching(/^4 .* by authority 1$/)])
  })

  it('renews every node certificate with the same CA', async () => {
    await run()
    await run('renew')
    expect(await readNodeCertificates()).toEqual([
      expect.stringMatching(/^4 .* by authority 1$/),
      expect.stringMatching(/^5 .* by authority 1$/),
    ])
    expect(await readText('nodes/node2/node.key')).toBe('key 5')
    expect(await readdir(join(directory, 'nodes/node1'))).toEqual(['node.crt', 'node.key'])
  })

  it('trusts both CAs after a rotation, until the old CA is removed', async () => {
    await run()
    await run('new-authority')
    expect(await readTrustStore()).toEqual({ files: ['current.crt', 'previous.crt'], all: 'authority 4\nauthority 1' })
    await run('renew')
    expect((await readNodeCertificates()).every((certificate) => certificate.endsWith('by authority 4'))).toBe(true)
    await run('make')
    expect((await readTrustStore()).files).toEqual(['current.crt', 'previous.crt'])
    await run('forget-authority')
    expect(await readTrustStore()).toEqual({ files: ['current.crt'], all: 'authority 4' })
  })

  it('starts from scratch when a failed run left a directory behind', async () => {
    await mkdir(join(directory, 'authority/new'))
    await mkdir(join(directory, 'nodes/node1/new'))
    await run()
    expect(await readNodeCertificates()).toEqual([expect.stringContaining('authority 1'), expect.stringContaining('authority 1')])
  })

  it('keeps the old CA if the certificate tool exits successfully but does not create a new CA', async () => {
    await run()
    await writeFile(join(directory, 'bin/es-gencert-cli'), '#!/bin/sh\nexit 0\n')
    await expect(run('new-authority')).rejects.toMatchObject({ code: 1 })
    expect(await readText('authority/current/ca.crt')).toBe('authority 1')
    expect((await readTrustStore()).files).toEqual(['current.crt'])
  })

  it('rejects an unknown command without creating a CA', async () => {
    await expect(run('destroy')).rejects.toMatchObject({ code: 64 })
    expect(await readdir(join(directory, 'authority'))).toEqual([])
  })
})
