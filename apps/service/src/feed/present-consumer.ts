import type { Requester } from '#room'
import type { RestoreNotice } from './restore-notice.js'
import type { ConsumerWithLag } from './subscriber-registry.js'

export const presentConsumer = ({ registration, progress, waiting }: ConsumerWithLag) => ({
  name: registration.name,
  from: registration.from,
  types: registration.types ?? null,
  createdAt: registration.createdAt,
  createdBy: registration.createdBy as unknown as Requester,
  position: progress.acked,
  delivered: progress.delivered,
  lag: waiting?.count ?? null,
  ...(waiting?.isAtLeast && { lagIsAtLeast: true }),
  oldestWaiting: waiting?.oldest ?? null,
})

export interface PresentedConsumer extends ReturnType<typeof presentConsumer>, RestoreNotice {}
