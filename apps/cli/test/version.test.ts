import { expect, it } from 'vitest'
import packageJson from '../../../package.json' with { type: 'json' }
import { runProgram } from '../../../test/support/programs/program.js'
import { closedAddress } from '../../../test/support/faults/unreachable.js'

// These cases start the real program. The other tests call the commands as functions.
it.each([
  [['--version'], 0, packageJson.version],
  [['projections', 'list'], 0, 'room-history\nowner-trail'],
  [['adopt'], 1, 'Specify either a file of room IDs'],
  [['verify', 'none', '--key', 'none'], 2, '--key: none cannot be read'],
  [['webhooks', 'list', '--service', `http://${closedAddress}`, '--key-file', 'none'], 1, '--key-file: none cannot be read'],
])('responds to the arguments %j with exit code %i and the expected output', async (args, code, expectedOutput) => {
  const program = runProgram(args, {})
  expect(await program.ended).toMatchObject({ code })
  expect(program.output()).toContain(expectedOutput)
})
