import { join } from 'node:path'
import ts from 'typescript'
import { describe, expect, it, onTestFinished } from 'vitest'
import { createWorld } from '../support/service/world.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { runProgram } from './client-program.js'

describe('a TypeScript program that was written for the client of 0.11.0', () => {
  it('still compiles', () => {
    const options = { strict: true, skipLibCheck: true, module: ts.ModuleKind.NodeNext, target: ts.ScriptTarget.ESNext, types: [] }
    const program = ts.createProgram([join(import.meta.dirname, 'client-program.ts')], options)

    expect(ts.getPreEmitDiagnostics(program).map(({ messageText }) => ts.flattenDiagnosticMessageText(messageText, '\n'))).toEqual([])
  })

  it('still runs', async () => {
    const world = await createWorld()
    onTestFinished(() => world.close())
    const steps = createRoomSteps(world)
    await steps.prepare('change-owner', 'hall')
    await steps.setFaults({ callbacks: { drop: 1 } })
    await steps.actAtVendor('transferOwner', 'hall', { newOwner: 'carla' })
    await steps.setFaults()
    await steps.changeOwner('hall', 'ben').set('Prefer', 'wait=30').expect(200)

    expect(await runProgram(world.url, world.secret)).toEqual([
      'operations: change-owner,create-room',
      'room: change-owner,create-room',
      'anomalies 1: owner-gap',
      'filtered: change-owner,owner-gap',
      'paginated: change-owner,create-room',
      'paginated anomalies: owner-gap',
      'page: change-owner',
      'page: create-room',
      'passed on: change-owner',
      'replaced: change-owner,create-room,change-owner',
      'http: change-owner',
    ])
  })
})
