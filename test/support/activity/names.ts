import { hash } from 'node:crypto'
import type { SeededRandom } from '../../../apps/sandbox/src/seeded-random.js'

const nicknames = ['lotus', 'comet', 'mango', 'tiger', 'pixel', 'maple', 'coral', 'ember']

/** Returns an account ID in one of the forms that applications use: 18 digits, 32 hexadecimal characters, or a nickname. */
export const buildAccount = (role: 'host' | 'guest' | 'viewer', index: number): string => {
  const digest = hash('sha256', `${role}:${index}`)
  switch (index % 3) {
    case 0:
      return `1441${String(BigInt(`0x${digest}`)).slice(-14)}`
    case 1:
      return digest.slice(0, 32)
    default:
      return `${nicknames[index % nicknames.length]}_${role}${index}`
  }
}

/** With an episode number, each title stays within the vendor's limit of 100 bytes. */
const titles = [
  'Late-night acoustic set: your requests, new songs, and stories from the road 🎸',
  'Morning yoga',
  'Street food tour, "best of" edition: noodles, dumplings & dessert',
  'Ranked matches with viewers',
  '深夜电台｜聊聊今天的心情，点歌请留言，新朋友记得关注哦',
  '新品首发，限时抽奖 🎁',
  '【雑談】初見さん大歓迎！週末のまったりお絵かき配信',
  '퇴근 후 같이 저녁 먹어요, 오늘의 메뉴는 김치찌개',
  'سهرة الخميس: أغانٍ ومسابقات وأسئلة المتابعين',
  'ร้องเพลงตามคำขอทุกคืน',
  'Вечерний эфир: отвечаем на ваши вопросы',
  'शाम की चाय और आपके सवाल',
  'Trò chuyện đêm khuya và hát theo yêu cầu của các bạn',
]

export const buildTitle = (random: SeededRandom): string => `${random.pick(titles)} #${random.integer(1, 1000)}`
