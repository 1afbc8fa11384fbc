import { formatNumber, pluralize } from './format.js'

export const accountTexts = {
  account: {
    title: (account: string) => [`Account ${account}`, `账号 ${account}`],
    broadcasts: ['All broadcasts', '全部直播场次'],
    ownedInPeriod: ['Rooms owned in this period', '此时段拥有的房间'],
    ownedNow: ['Rooms owned now', '现在拥有的房间'],
    ownerSince: ['Became owner', '成为房主的时间'],
    ownsNone: ['This account does not currently own any rooms.', '此账号现在没有房间。'],
    selectAll: ['Select all', '全选'],
    select: (roomId: string) => [`Select ${roomId}`, `选择 ${roomId}`],
    transfer: (rooms: number) => [
      rooms === 0 ? 'Transfer rooms' : `Transfer ${pluralize(rooms, 'room', 'rooms')}`,
      rooms === 0 ? '转让房间' : `转让 ${formatNumber(rooms)} 个房间`,
    ],
    summary: ['Summary', '概况'],
    from: ['From', '从'],
    to: ['To', '到'],
    lastWeek: ['Last week', '上周'],
    events: ['Events that mention this account', '提到此账号的事件'],
    noEvents: ['No events mention this account.', '没有事件提到此账号。'],
    truncated: (count: number) => [
      `Showing the first ${count} events. Download an export to get all of them.`,
      `仅显示前 ${formatNumber(count)} 个，导出文件中有全部。`,
    ],
    export: (format: string) => [`Export as ${format}`, `导出为 ${format}`],
    erasure: {
      title: ['Erase this account', '抹除此账号'],
      preview: (events: number, rooms: number) => [
        `This account appears in ${pluralize(events, 'event', 'events')} in ${pluralize(rooms, 'room', 'rooms')}. Erasing it cannot be undone.`,
        `${formatNumber(rooms)} 个房间中有 ${formatNumber(events)} 个事件提到它。抹除后无法恢复。`,
      ],
      done: ['Account erased. A pseudonym now appears in its place.', '账号已抹除，现以化名代替。'],
      reason: ['Reason (stored permanently; do not include the account name)', '原因（永久保存，请勿写出账号）'],
    },
  },
}
