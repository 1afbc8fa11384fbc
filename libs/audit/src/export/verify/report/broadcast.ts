import type { BroadcastFigures } from '#room'
import type { Wording } from './wording.js'

/** Says how long a broadcast lasted, who got its totals, and who was on air. */
export const describeBroadcast = (figures: BroadcastFigures, { say }: Wording): readonly string[] => {
  const { secondsAtLeast, statistics, creditedOwner, onAir, mayBeIncomplete } = figures
  const unknown = say('unknown')
  const totals = statistics && {
    coins: statistics.totalGiftCoins ?? unknown,
    gifts: statistics.totalGiftsSent ?? unknown,
    viewers: statistics.totalViewers ?? unknown,
    likes: statistics.totalLikesReceived ?? unknown,
    owner: creditedOwner ?? unknown,
  }
  return [
    say('broadcast-seconds', { seconds: Math.round(secondsAtLeast) }),
    totals ? say('broadcast-totals', totals) : say('broadcast-without-totals'),
    ...(onAir?.map(({ account, seconds }) => say('broadcast-on-air', { account, seconds: Math.round(seconds) })) ?? [
      say('broadcast-without-seats'),
    ]),
    ...(mayBeIncomplete ? [say('broadcast-incomplete')] : []),
  ]
}
