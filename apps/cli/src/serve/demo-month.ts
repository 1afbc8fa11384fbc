import { hash } from 'node:crypto'
import { toImportLines, type DemoBroadcast } from './demo-broadcasts.js'

/** The regular hosts, most popular first. Each reuses one room ID, and starts at about the same hour (UTC) on most days. */
const hosts: readonly (readonly [account: string, roomName: string, hour: number])[] = [
  ['luna_sings', 'Acoustic requests with Luna', 18],
  ['chef_marco', 'Dinner in an hour', 16],
  ['xiaoyu_88', '小雨的深夜电台', 14],
  ['dj_kairo', 'Rooftop house session', 20],
  ['wati_official', 'Ngobrol santai bareng Wati', 12],
  ['pixel_pete', 'Speedruns and retro games', 17],
  ['144115216631667826', 'Flash sale: sneakers and streetwear', 13],
  ['yoga_with_ines', 'Sunrise yoga', 6],
  ['tariq_talks', 'Football call-in', 19],
  ['hana_draws', 'Sketch along', 15],
  ['quizmaster_jo', 'The pub quiz', 18],
  ['study_with_min', 'Study with me', 8],
  ['rafa_guitarra', 'Clases de guitarra en vivo', 22],
  ['nomad_noor', 'Street food walk', 10],
  ['the_plant_lady', 'Houseplant clinic', 16],
  ['owl_fm', 'Lo-fi until dawn', 1],
]

const minuteMs = 60_000
const dayMs = 24 * 60 * minuteMs
const dayCount = 30

/** Returns a host's broadcast on one day, or undefined if the host takes the day off or the broadcast has not ended by `now`. */
const planBroadcast = (rank: number, daysAgo: number, now: number): DemoBroadcast | undefined => {
  const [account, roomName, hour] = hosts[rank]!
  // A hash replaces a random number in [0, 1), so that every demo has the same shape.
  const draw = (purpose: string): number => hash('sha256', `${account} ${daysAgo} ${purpose}`, 'buffer').readUInt16BE() / 2 ** 16
  const midnight = now - (now % dayMs) - daysAgo * dayMs
  const isWeekend = [0, 6].includes(new Date(midnight).getUTCDay())
  const start = midnight + Math.round((hour * 60 + 50 * draw('start')) * 60) * 1000
  const minutes = Math.round(100 + 160 * draw('length'))
  if (draw('day off') > (isWeekend ? 0.9 : 0.65) || start + (minutes + 1) * minuteMs > now) {
    return undefined
  }

  const guest = hosts[(rank + 1 + Math.floor(draw('guest') * (hosts.length - 1))) % hosts.length]![0]
  const hasHandover = draw('handover') < 0.07
  const viewers = Math.round((minutes * (20 + 20 * draw('viewers'))) / (rank + 1.5))
  const gifts = Math.round(viewers * (0.04 + 0.05 * draw('gifts')))
  return {
    roomId: `live_${account}`,
    roomName,
    start,
    owners: hasHandover ? { [account]: minutes - 45, [guest]: 45 } : { [account]: minutes },
    totals: [
      viewers,
      gifts,
      gifts * Math.round(30 + 40 * draw('coins')),
      Math.ceil(gifts / 3),
      Math.round(viewers * (4 + 5 * draw('likes'))),
    ],
    coHost: draw('co-host') < 0.1 ? [guest, 15, 50] : undefined,
    hostLeftEarly: draw('idle') < 0.05,
  }
}

/**
 * Builds a month of broadcasts by hosts who appear in none of the manual's examples. All of them have ended, because the sandbox would
 * not know an imported live room.
 * @param now Unix milliseconds
 * @returns lines for `POST /v1/callbacks/import`, with the oldest broadcast first
 */
export const createDemoMonth = (now: number): readonly string[] => {
  const lines = Array.from({ length: dayCount }, (_, daysAgo) => hosts.flatMap((_host, rank) => planBroadcast(rank, daysAgo, now) ?? []))
    .flat()
    .toSorted((a, b) => a.start - b.start)
    .flatMap(toImportLines)
  // The last handover loses its callback, so that the audit pages have an unreported change to show.
  const lostLine = lines.findLast((line) => line.includes('Live.CallbackAfterChangeOwner'))
  return lines.filter((line) => line !== lostLine)
}
