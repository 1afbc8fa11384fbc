import { isDeepStrictEqual } from 'node:util'

export const invariants = {
  countsOnce: 'Every acknowledged callback counts exactly once, unless it has expired or a restore lost it',
  viewsAgree: 'All views agree, and a rebuild changes none of them',
  staysErased: 'Old data never brings back an erased account',
  staysExpired: 'Old data never brings back an expired room',
  figuresAreTrue: 'Figures match what happened at the vendor, also after an erasure',
  holdsProtect: 'Held events are never changed or removed',
  oneWritePerKey: 'One idempotency key never causes a second vendor write',
  noLostUpdate: 'Two requesters never change the same value with the same ETag',
  staysProvable: 'Every signed checkpoint stays provable, unless a recorded restore explains why it is not',
  etagsDiffer: 'An ETag never matches a different state',
  finishes: 'Once faults stop, every backlog and job finishes, also under traffic',
  decisionsLast: 'Decisions outlive data',
  admitsDoubt: 'A response is complete, or says that it is not',
  gapsAreReported: 'A callback that was sent is recorded, has expired, or lies in a reported gap, and there is no gap without a fault',
}
export type Invariant = keyof typeof invariants

export class Violation extends Error {
  constructor(
    readonly invariant: Invariant,
    detail: string,
  ) {
    super(`Violated: ${invariants[invariant]}. ${detail}`)
  }
}

export const ensure = (invariant: Invariant, condition: unknown, detail: string): void => {
  if (!condition) {
    throw new Violation(invariant, detail)
  }
}

export const ensureEqual = (invariant: Invariant, actual: unknown, expected: unknown, subject: string): void =>
  ensure(invariant, isDeepStrictEqual(actual, expected), `${subject}: expected ${JSON.stringify(expected)}, got ${JSON.stringify(actual)}`)
