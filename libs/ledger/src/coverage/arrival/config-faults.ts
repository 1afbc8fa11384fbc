import {
  findMissingCommands,
  findTokenProblem,
  findUrlProblem,
  listEssentialCommands,
  type CallbackConfigProblem,
  type CallbackConfigReading,
  type CallbackRequirements,
} from '#live-engine'
import type { ArrivalPart } from '../outage.js'
import { findWorkingSetting, toFingerprint } from './working-settings.js'

/** An essential part of the vendor's configuration that differs from what the ledger needs. */
export interface ConfigFault {
  readonly part: ArrivalPart
  readonly problem: CallbackConfigProblem
  /** The fingerprint of the part's setting. */
  readonly id: string
  /** The IDs that release 0.5.0 may have stored for this fault. */
  readonly formerIds: readonly string[]
}

const toCommandPart = (command: string): ArrivalPart => `command:${command}`

/** Lists the parts of the configuration without which an owner, a start, an end, or time on air is lost. */
export const listEssentialParts = (requirements: CallbackRequirements): readonly ArrivalPart[] => [
  'url',
  ...(requirements.callbackTokens.length > 0 ? (['token'] as const) : []),
  ...listEssentialCommands(requirements).map(toCommandPart),
]

/** Lists the essential parts that a reading says something about. Without a URL, the other parts have no meaning. */
export const listKnownParts = ({ url, unreadable }: CallbackConfigReading, requirements: CallbackRequirements): readonly ArrivalPart[] => {
  if (url === undefined && !unreadable.includes('url')) {
    return ['url']
  }
  return listEssentialParts(requirements).filter((part) => !unreadable.includes(part === 'url' || part === 'token' ? part : 'commands'))
}

export const findConfigFaults = (config: CallbackConfigReading, requirements: CallbackRequirements): readonly ConfigFault[] => {
  const missingCommands = findMissingCommands(config.commands, requirements)
  return listKnownParts(config, requirements).flatMap((part): ConfigFault | [] => {
    if (part === 'url' || part === 'token') {
      const problem = part === 'url' ? findUrlProblem(config.url, requirements) : findTokenProblem(config.token, requirements)
      const id = part === 'url' ? toFingerprint(problem, config.url) : toFingerprint(problem)
      const formerIds = [true, false].map((hasOurToken) => toFingerprint(problem, config.url, hasOurToken))
      return problem ? { part, problem, id, formerIds } : []
    }
    const command = missingCommands.find((name) => toCommandPart(name) === part)
    return command ? { part, problem: 'commands-missing', id: toFingerprint(command), formerIds: [toFingerprint(command)] } : []
  })
}

/** Returns true if callbacks have arrived despite the fault, as through a mirror, and no other setting has worked since. */
export const isKnownToWork = ({ part, id, formerIds }: ConfigFault, proofs: readonly string[]): boolean => {
  const working = findWorkingSetting(proofs, part)
  return working ? working.setting === id : formerIds.some((formerId) => proofs.includes(formerId))
}
