import { hash } from 'node:crypto'
import {
  findCallbackConfigProblems,
  findMissingCommands,
  type CallbackConfig,
  type CallbackConfigProblem,
  type CallbackRequirements,
} from '#live-engine'
import type { ArrivalPart } from '../outage.js'

/** A part of the vendor's configuration that differs from what the ledger needs. */
export interface ConfigFault {
  /** The same as long as this part of the configuration stays the same. */
  readonly id: string
  readonly part: ArrivalPart
  readonly problem: CallbackConfigProblem
}

/** A proof is stored as a hash, because its subject may be a URL that contains a secret. */
export const toProof = (...subject: readonly unknown[]): string => hash('sha256', JSON.stringify(subject), 'base64url').slice(0, 12)

export const isOtherUrl = (problem: string): boolean => problem === 'other-address' || problem === 'other-path-secret'

export const findConfigFaults = (config: CallbackConfig, requirements: CallbackRequirements): readonly ConfigFault[] => {
  // A mirror may or may not pass the vendor's signature on, so it must prove itself again if the token stops matching.
  const hasOurToken = requirements.callbackTokens.includes(config.token ?? '')
  const faults = findCallbackConfigProblems(config, requirements)
    .filter((problem) => problem !== 'commands-missing')
    .map((problem): ConfigFault => {
      const part = problem === 'off' || isOtherUrl(problem) ? 'url' : 'token'
      return { id: toProof(problem, config.url, hasOurToken), part, problem }
    })
  const missingCommands = config.url === undefined ? [] : findMissingCommands(config.commands, requirements)
  return [
    ...faults,
    ...missingCommands.map((command): ConfigFault => ({ id: toProof(command), part: `command:${command}`, problem: 'commands-missing' })),
  ]
}
