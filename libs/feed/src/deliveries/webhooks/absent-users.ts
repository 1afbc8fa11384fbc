// No provider reports that an OIDC user was disabled, so a user's webhooks last only while the user keeps authenticating.
import { getChooserId, getTargetChoices, type ConsumerRegistration, type ConsumerStore } from '#feed'

const dayMs = 86_400_000
export const maxAbsenceDays = 90
const warningDays = 14

/** An OIDC user on whom a webhook depends. */
export interface AuthorizingUser {
  readonly id: string
  /** When the webhook pauses unless the user authenticates again, in Unix milliseconds. */
  readonly expiresAt: number
}

const listUserChoices = (webhook: ConsumerRegistration) =>
  Object.values(getTargetChoices(webhook)).flatMap((choice) => {
    const id = getChooserId(choice, 'oidc')
    const renewedAt = choice.renewedAt === undefined ? undefined : Date.parse(choice.renewedAt)
    return id === undefined ? [] : [{ id, renewedAt, scope: choice.scope ?? 'events:read' }]
  })

/** Lists the OIDC users that a webhook's deliveries depend on, longest absence first. */
const listAuthorizingUsers = (webhook: ConsumerRegistration, now: number): readonly AuthorizingUser[] =>
  Array.from(
    Map.groupBy(listUserChoices(webhook), ({ id }) => id),
    ([id, choices]) => ({ id, expiresAt: Math.max(...choices.map(({ renewedAt = now }) => renewedAt)) + maxAbsenceDays * dayMs }),
  ).toSorted((a, b) => a.expiresAt - b.expiresAt)

/** Lists the users whose absence has paused the webhook, or will within the warning period. */
export const findAbsentUsers = (webhook: ConsumerRegistration, now: number): readonly AuthorizingUser[] =>
  listAuthorizingUsers(webhook, now).filter(({ expiresAt }) => expiresAt - now <= warningDays * dayMs)

/**
 * Starts the period of each choice that has none. An earlier release did not record when users authenticated, so their periods start now too.
 * @throws StoreUnavailableError
 */
export const startUserPeriods = async (consumers: ConsumerStore, webhook: ConsumerRegistration): Promise<void> => {
  const listUnstarted = (current: ConsumerRegistration): readonly string[] =>
    listUserChoices(current).flatMap(({ id, renewedAt }) => (renewedAt === undefined ? [id] : []))
  for (const id of listUnstarted(webhook)) {
    await consumers.renewIf(webhook.name, id, (current) => listUnstarted(current).includes(id))
  }
}

/**
 * Renews the webhooks of a user who has authenticated, at most once a day. A user who has lost the scope renews nothing.
 * @throws StoreUnavailableError
 */
export const renewWebhooksOfUser = async (consumers: ConsumerStore, userId: string, scopes: readonly string[]): Promise<void> => {
  const isDue = (webhook: ConsumerRegistration): boolean =>
    listUserChoices(webhook).some(
      ({ id, scope, renewedAt = 0 }) => id === userId && scopes.includes(scope) && Date.now() - renewedAt >= dayMs,
    )
  for (const { name } of (await consumers.list()).filter(isDue)) {
    await consumers.renewIf(name, userId, isDue)
  }
}
