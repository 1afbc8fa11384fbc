// The commands that open the store themselves must keep the promises of their routes, so these steps reuse the routes' steps.
import { randomUUID } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ensure } from '../model/invariants.js'
import type { Instance } from '../simulation/instance.js'
import type { System } from '../system.js'
import { erase } from './decisions.js'
import { crash } from './operations.js'
import { defineStep, rarely, type Step } from './step.js'
import { importLog } from './traffic.js'

const writeLines = ({ directory }: System, lines: readonly string[]): string => {
  const file = join(directory, randomUUID())
  writeFileSync(file, lines.map((line) => `${line}\n`).join(''))
  return file
}

const toMentionsOption = (mentions?: string): string[] => (mentions ? ['--mentions', mentions] : [])

const runErase = async (_system: System, instance: Instance, { account, reason, mentions = 'replace' }) => {
  const { code, stdout, stderr } = await instance.runCommand('erase', account, '--reason', reason, ...toMentionsOption(mentions))
  ensure('finishes', code === 0 || /is in use|legal hold/.test(stderr), `The erasure failed: ${stderr}`)
  return code === 0 ? { status: 202, body: JSON.parse(stdout) } : { status: 409, body: { detail: stderr } }
}

const runImport = async (system: System, instance: Instance, { lines, erased, mentions }) => {
  const erasedOption = erased ? ['--erased', writeLines(system, erased)] : []
  const { code, stdout, stderr } = await instance.runCommand(
    'import',
    writeLines(system, lines),
    ...erasedOption,
    ...toMentionsOption(mentions),
  )
  const [, rejectedFile] = /reasons are in (.+)\.$/m.exec(stdout) ?? []
  ensure('finishes', code === 0 || rejectedFile !== undefined, `The import failed: ${stderr}`)
  const rejectedLines = rejectedFile ? readFileSync(rejectedFile, 'utf8').trimEnd().split('\n') : []
  const rejected = new Set(rejectedLines.map((text) => JSON.parse(text).line))
  return { status: 200, body: { results: lines.map((_, index) => ({ result: rejected.has(index + 1) ? 'rejected' : 'imported' })) } }
}

/** Stops the service, and runs the step against a stand-in that turns its request into a command. */
const whileStopped = <Args>(step: Step<Args>, runCommand) =>
  defineStep({
    weight: 3,
    isBlocking: true,
    args: { ...step.args, afterCrash: rarely },
    run: async (system, instance, args) => {
      system.noteFault()
      if (args.afterCrash) {
        await crash.run(system, instance, { duration: 0 })
      }
      for (const each of system.instances) {
        await each.stop()
        system.faults.set(each, 0)
      }
      await system.finishStepsInFlight()
      await step.run(system, { mode: 'serving', call: (_method, _path, body) => runCommand(system, instance, body) }, args)
    },
  })

export const eraseOffline = whileStopped(erase, runErase)
export const importOffline = whileStopped(importLog, runImport)
