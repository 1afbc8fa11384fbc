export const broadcastsTexts = {
  broadcasts: {
    period: ['Period', '时段'],
    periods: { day: ['Day', '日'], week: ['Week', '周'], month: ['Month', '月'] },
    last30Days: ['Last 30 days', '最近 30 天'],
    date: ['Date', '日期'],
    previous: ['Previous', '上一时段'],
    next: ['Next', '下一时段'],
    groupBy: ['Group by', '分组方式'],
    byOwner: ['By owner', '按房主'],
    byRoom: ['By room', '按房间'],
    statisticsNote: [
      'The vendor reports viewers, gifts, and likes when a broadcast ends. These numbers are attributed to the day it ended and to the account that owned the room the longest.',
      '观看人数、礼物和点赞由服务商在直播结束时上报，计入结束当天，并归于拥有房间时间最长的账号。',
    ],
    perDay: ['Broadcast time per day', '每日直播时长'],
    day: ['Day', '日期'],
    duration: ['Duration', '时长'],
    count: ['Broadcasts', '场次'],
    total: ['Total', '合计'],
    live: ['Live', '直播中'],
    unknown: ['unknown', '未知'],
    atLeast: (figure: string) => [`at least ${figure}`, `至少 ${figure}`],
    /** The suffix in "10:00 of 25:00", shown if only part of a broadcast is counted. `total` is the broadcast's full duration. */
    ofTotal: (total: string) => [`of\u00A0${total}`, `全程\u00A0${total}`],
    countsToward: (owner: string | null) => [
      `counts toward ${owner ?? 'an unknown owner'}`,
      `计入${owner === null ? '未知房主' : ` ${owner}`}`,
    ],
    countsTowardEndDay: ['counts toward the day it ended', '计入结束当天'],
    empty: ['No broadcasts in this period.', '此时段没有直播。'],
  },
}
