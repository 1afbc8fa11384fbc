import * as fc from 'fast-check'
import type { Instance } from '../simulation/instance.js'
import type { System } from '../system.js'

export interface Step<Args = Record<string, unknown>> {
  /** How often the step is drawn, relative to the others. */
  readonly weight: number
  readonly args: { readonly [Name in keyof Args]: fc.Arbitrary<Args[Name]> }
  /** The next step never begins before this one has ended. Earlier steps may still be in flight. */
  readonly isBlocking?: boolean
  /** Acts on the system, and tells the model what the responses promise. The instance may be down or cut off. */
  run(system: System, instance: Instance, args: Args): Promise<void>
}

/** Infers the type of a step's arguments. */
export const defineStep = <Args>(step: Step<Args>): Step<Args> => step

// There are few rooms and people, so that steps often meet.
export const anyRoom = fc.constantFrom('hall', 'hall', 'own', 'own', 'stage')
export const anyPerson = fc.constantFrom('ann', 'ann', 'ben', 'cy')
export const rarely = fc.constantFrom(false, false, false, true)

/** Selects an item with a number that was drawn before the list existed. */
export const pick = <Item>(items: readonly Item[], index: number): Item | undefined => items[index % items.length]
