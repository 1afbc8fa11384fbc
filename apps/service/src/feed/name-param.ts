import { PathParameter } from '../common/path-parameter.js'
import type { SubscriberKind } from './subscriber-registry.js'

const nameRule = 'must be 1 to 64 letters (A-Z, a-z), digits, periods, underscores, or hyphens'

const validateName = (name: string): string | undefined => (/^[\w.-]{1,64}$/.test(name) ? undefined : nameRule)

/** Injects the consumer or webhook name from the `name` path parameter. */
export const NameParam = (kind: SubscriberKind): ParameterDecorator =>
  PathParameter('name', `Name of the ${kind}: 1 to 64 letters (A-Z, a-z), digits, periods, underscores, or hyphens.`, validateName)
