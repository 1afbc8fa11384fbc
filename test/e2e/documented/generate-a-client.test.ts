import { execFile } from 'node:child_process'
import { mkdtemp, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { readCodeBlock } from '../../support/documented-programs.js'
import { createRoomSteps } from '../../support/room-steps.js'
import { createWorld, type World } from '../../support/world.js'

const page = 'docs/how-to/generate-a-client.md'

describe('the guide to generating a client', () => {
  let world: World
  let directory: string
  beforeAll(async () => {
    world = await createWorld()
    directory = await mkdtemp(join(tmpdir(), 'room-ledger-client-'))
    await symlink(resolve('node_modules'), join(directory, 'node_modules'))
    await writeFile(join(directory, 'package.json'), '{"type":"commonjs"}')
  })
  afterAll(async () => {
    await rm(directory, { recursive: true, force: true })
    await world.close()
  })
  const run = async (command: string): Promise<string> => {
    const env = { ...process.env, LEDGER_URL: world.url, API_KEY: world.secret }
    const path = `${resolve('node_modules/.bin')}:${process.env['PATH']}`
    const { stdout } = await promisify(execFile)('sh', ['-c', command], { cwd: directory, env: { ...env, PATH: path } }).catch((error) => {
      throw new Error(`${command}: ${error.stdout}${error.stderr}`)
    })
    return stdout
  }

  it('has a client that compiles against the generated types and works as described', async () => {
    await createRoomSteps(world).create('cooking-class').set('Prefer', 'wait=10').expect(200)
    const [enableModulesCommand] = /^npm pkg set .*$/m.exec(await readCodeBlock(page, 'npm pkg set'))!
    const [generateCommand] = /^npx openapi-typescript .*$/m.exec(await readCodeBlock(page, 'npx openapi-typescript'))!
    await writeFile(join(directory, 'change-owner.ts'), await readCodeBlock(page, 'createClient'))

    await run(enableModulesCommand)
    await run(generateCommand.replace('npx ', ''))
    await run(
      'tsc --noEmit --strict --skipLibCheck --module nodenext --target es2024 --types node --allowImportingTsExtensions change-owner.ts',
    )
    const [status, ...owners] = (await run(`"${process.execPath}" change-owner.ts`)).trim().split('\n')

    expect(status).toBe('confirmed')
    expect(owners.at(-1)).toMatch(/^bob \d{4}-/)
  })
})
