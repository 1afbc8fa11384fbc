import { execFile } from 'node:child_process'
import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'

/** A fallback for machines without curl. It supports only the options that our printed example commands use. */
const curlScript = `#!${process.execPath}
const headers = {}
let method, body, url
const args = process.argv.slice(2)
while (args.length > 0) {
  const arg = args.shift()
  if (arg === '-s') continue
  else if (arg === '-H') { const [name, value] = args.shift().split(/: (.*)/s); headers[name] = value }
  else if (arg === '-X') method = args.shift()
  else if (arg === '-d') body = args.shift()
  else if (arg.startsWith('-') || url) throw new Error('unknown option ' + arg)
  else url = arg
}
process.stdout.write(await (await fetch(url, { method, headers, body })).text())
`

/** Runs a command line in a shell, as a user would, and returns its standard output. */
export const runInShell = async (commandLine: string): Promise<string> => {
  const directory = await mkdtemp(join(tmpdir(), 'room-ledger-curl-'))
  try {
    await writeFile(join(directory, 'package.json'), '{"type":"module"}')
    await writeFile(join(directory, 'curl'), curlScript)
    await chmod(join(directory, 'curl'), 0o755)
    const { stdout } = await promisify(execFile)('sh', ['-c', commandLine], { env: { PATH: `${process.env['PATH']}:${directory}` } })
    return stdout
  } finally {
    await rm(directory, { recursive: true, force: true })
  }
}
