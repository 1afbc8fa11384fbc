import { expect, it, onTestFinished, vi } from 'vitest'
import { readCodeBlock, startExternalProgram } from '../../support/programs/documented-programs.js'
import { receiverGuide, startDocumentedReceiver } from '../../support/servers/documented-receiver.js'
import { findFreePort } from '../../support/runner/free-port.js'
import { buildCreateCallback } from '../../support/steps/on-air-steps.js'
import { buildSignedQuery } from '../../support/vendors/signed-query.js'
import { token } from '../../support/service/test-settings.js'
import { startReceiver } from '../../support/servers/receiver.js'

const startExample = async (file: string, port: number | string, CALLBACK_TOKEN = token) => {
  const code = await readCodeBlock(receiverGuide, `// ${file}`)
  const program = startExternalProgram(process.execPath, ['--input-type=module', '-e', code], {
    env: { PORT: String(port), CALLBACK_TOKEN },
  })
  onTestFinished(() => program.kill())
  return program
}

const runPrintedTest = async (port: number | string, signingToken?: string) => {
  const program = await startExample('send-callback.mjs', port, signingToken)
  await program.ended
  return program.output()
}

it('passes the Nest controller with the printed test, unless the token is wrong', async () => {
  const port = await findFreePort()
  const facts = await startDocumentedReceiver(port, token)

  expect(await runPrintedTest(port)).toMatch(/^200 \{"ActionStatus":"OK"/)
  expect(await runPrintedTest(port, 'another')).toMatch(/^401 /)
  expect(facts).toMatchObject([{ roomId: 'live-42', to: 'ben' }])
})

it("sends the test as JSON, so that a framework's body parser runs", async () => {
  const receiver = await startReceiver()
  onTestFinished(receiver.close)

  await runPrintedTest(new URL(receiver.url).port)

  expect(receiver.deliveries).toMatchObject([{ headers: { 'content-type': 'application/json' } }])
})

it('never prints a former owner when callbacks are reordered', async () => {
  const port = await findFreePort()
  const receiver = await startExample('owners.mjs', port)
  const start = Date.now() - 1_000
  const transfer = (owner: string, offset: number) => ({
    CallbackCommand: 'Live.CallbackAfterChangeOwner',
    RoomId: 'hall',
    CurrentOwner_Account: owner,
    EventTime: start + offset,
  })

  for (const body of [
    transfer('ben', 2),
    transfer('ann', 1),
    buildCreateCallback('hall', 'dan', start + 4),
    transfer('cy', 3),
    transfer('eve', 5),
  ]) {
    const send = () => fetch(`http://127.0.0.1:${port}/?${buildSignedQuery()}`, { method: 'POST', body: JSON.stringify(body) })
    await vi.waitFor(send, { timeout: 60_000 })
  }

  await expect.poll(receiver.output).toContain('eve')
  expect(receiver.output()).toBe('hall belongs to ben\nhall belongs to eve\n')
})
