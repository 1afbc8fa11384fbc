import { formatNumber, pluralize } from './format.js'

export const roomsPageTexts = {
  rooms: {
    description: ['All live and destroyed rooms.', '所有直播中和已解散的房间。'],
    search: ['Search rooms', '搜索房间'],
    statuses: { active: ['Live', '直播中'], destroyed: ['Destroyed', '已解散'] },
    category: ['Category', '分类'],
    visibility: ['Visibility', '可见性'],
    hidden: ['Hidden', '不公开'],
    updatedSince: ['Updated since', '更新时间不早于'],
    moreFilters: ['More filters', '更多筛选'],
    room: ['Room', '房间'],
    broadcastNumber: ['Broadcasts', '开播次数'],
    created: ['Created', '创建时间'],
    updated: ['Updated', '更新时间'],
    pendingCount: (count: number) => [`${formatNumber(count)} pending`, `${formatNumber(count)} 个操作未完成`],
    flags: {
      gap: ['Owner gap', '房主断档'],
      late: ['Late callback', '回调迟到'],
      uncertain: ['Uncertain', '不确定'],
      anomaly: ['Anomaly', '异常'],
    },
    flagDetails: {
      gap: ['An owner change is missing from the owner trail.', '房主记录中缺少一次变更。'],
      late: ['A callback arrived out of order.', '有回调未按顺序到达。'],
      uncertain: ['The exact time of a change is unknown.', '某次变更的时间只知道大致范围。'],
      anomaly: ['See Anomalies under Audit.', '请查看“审计”页面中的“异常”。'],
    },
    roomCount: (count: number, hasMore: boolean) => [
      `${pluralize(count, 'room', 'rooms')}${hasMore ? ' loaded, scroll for more' : ''}`,
      `${formatNumber(count)} 个房间${hasMore ? '已加载，向下滚动加载更多' : ''}`,
    ],
    refreshList: (count: number) => [
      `Refresh (${pluralize(count, 'room', 'rooms')} changed)`,
      `刷新（${formatNumber(count)} 个房间有变化）`,
    ],
    empty: ['No rooms yet', '还没有房间'],
    emptyDetail: [
      'Rooms appear here when the vendor reports them. Check the Callbacks page to see whether callbacks are arriving.',
      '服务商上报后，房间会出现在这里。是否收到回调，请看“回调”页面。',
    ],
    notSaved: ['No file was saved, because it would be incomplete', '文件会不完整，因此没有保存'],
    notSavedDetail: ['The latest changes are still being processed. Try again shortly.', '最新的变更仍在处理中，请稍后重试。'],
    searched: (text: string) => [
      `Only room IDs, current names, and current owners were searched for “${text}”.`,
      `只在房间号、当前名称和当前房主中搜索了“${text}”。`,
    ],
    earlierTitles: [
      "Looking for an earlier title? Broadcasts lists each broadcast's last title. A room's History and the audit export have every title.",
      '要找以前的名称？“直播场次”列出每场直播最后使用的名称，房间的“历史”和审计导出文件包含所有名称。',
    ],
    showAll: ['Show all rooms', '显示全部房间'],
    noMatch: ['No rooms match these filters', '没有符合条件的房间'],
  },
}
