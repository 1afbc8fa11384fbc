import { formatNumber, pluralize } from './format.js'

export const overviewTexts = {
  overview: {
    description: ['Current activity and anything that needs your attention.', '当前的动态，以及需要您关注的事项。'],
    openRooms: ['Open rooms', '开放的房间'],
    today: ['Today', '今天'],
    peak: ['Peak', '峰值'],
    started: ['Started', '开播数'],
    peakSummary: (rooms: number, at: string) => [
      `Peak: ${pluralize(rooms, 'room', 'rooms')} at once (${at})`,
      `峰值：同时开放 ${formatNumber(rooms)} 个房间（${at}）`,
    ],
    found: ['found', '发现于'],
    topHosts: ['Top hosts', '主播排行'],
    topHostsDetail: ['Gift coins, last 30 days', '最近 30 天的礼物金币'],
    possibleChange: (owner: string) => [
      `${owner} may have become the owner. The vendor probably did not apply a transfer.`,
      `${owner} 可能成为了房主。服务商很可能没有执行一次转让。`,
    ],
    unreportedChange: (owner: string) => [
      `${owner} became the owner, but no callback reported it.`,
      `${owner} 成为了房主，但没有回调上报。`,
    ],
    liveNow: ['Live now', '正在直播'],
    liveDetail: ['Rooms that are open now', '此刻开放的房间'],
    noneLive: ['No rooms are live.', '没有正在直播的房间。'],
    liveSince: ['Started', '开播时间：'],
    ownerChanges: ['Recent owner changes', '最近的房主变更'],
    noOwnerChanges: ['No recent owner changes.', '最近没有房主变更。'],
    openAnomalies: ['Open anomalies', '待审核的异常'],
    outsideActions: (count: number) => [
      `${pluralize(count, 'outside action needs', 'outside actions need')} a review`,
      `有 ${formatNumber(count)} 次外部操作需要审核`,
    ],
    outsideActionDetail: [
      'Someone who was not the owner transferred or ended a room, and no command explains it.',
      '有人并非房主，也没有对应的命令，却转让或结束了房间。',
    ],
    respond: ['See what happened', '查看详情'],
    needReview: ['Not reviewed, excluding routine ones', '尚未审核，不含常规操作'],
    failedOperations: ['Failed operations', '失败的操作'],
    noFailures: ['No operations failed in the last 7 days.', '最近 7 天没有失败的操作。'],
    callbackStates: {
      arriving: ['Arriving', '正常到达'],
      quiet: ['None recently', '暂无回调'],
      missing: ['Missing', '有缺失'],
      none: ['None yet', '还没有'],
    },
    checkSetup: ['Check the vendor’s settings', '请检查服务商处的设置'],
  },
}
