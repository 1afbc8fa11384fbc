import { formatNumber, pluralize } from './format.js'

export const accountTexts = {
  subtitle: ['Account', '账号'],
  broadcasts: ['All broadcasts', '全部直播场次'],
  broadcastsInPeriod: ['Broadcasts in this period', '此时段的直播'],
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
  lastWeek: ['Previous calendar week', '上一自然周'],
  activity: ['View activity', '查看操作记录'],
  views: ['Views', '视图'],
  eventsTab: ['Events', '事件'],
  events: ['Events that mention this account', '提到此账号的事件'],
  noEvents: ['No event names this account as an owner, an admin, or the actor.', '没有事件以此账号为房主、管理员或操作人。'],
  truncated: (count: number) => [
    `Showing the first ${count} events. Download an export to get all of them.`,
    `仅显示前 ${formatNumber(count)} 个，导出文件中有全部。`,
  ],
  export: (format: string) => [`Export as ${format}`, `导出为 ${format}`],
  personalData: ['Personal data', '个人数据'],
  accessRequest: ['Data access request', '数据查阅请求'],
  accessRequestDetail: ['Download every event that contains this account’s personal data.', '下载包含此账号个人数据的所有事件。'],
  exportAll: (format: string) => [`Export all data (${format})`, `导出全部数据（${format}）`],
  erasure: {
    request: ['Erasure request', '抹除请求'],
    requestDetail: [
      'Replace the account with a pseudonym everywhere. You can preview the changes first.',
      '在所有地方用化名替换此账号。执行前会先显示预览。',
    ],
    dialogTitle: (account: string) => [`Erase ${account}`, `抹除 ${account}`],
    blocked: ['This account cannot be erased now', '现在无法抹除此账号'],
    blockers: {
      'owns-active-room': ['The account owns a live room. Transfer or destroy the room first:', '此账号拥有直播中的房间，请先转让或解散：'],
      'admin-of-active-room': ['The account is an admin of a live room. Remove it first:', '此账号是直播中房间的管理员，请先撤销：'],
      'seated-in-active-room': [
        'The account has a seat in a live room. If it has already left, check the room against the vendor:',
        '此账号在直播中房间的麦位上。如已下麦，请与服务商核对该房间：',
      ],
      'renames-active-room': [
        'The erasure would rename a live room. Wait until the room is destroyed:',
        '直播中的房间会被改名，请等它解散：',
      ],
      'text-of-active-room': [
        'The name or another text of a live room contains the account. Edit that text, or wait until the room is destroyed:',
        '直播中房间的名称或其他文本包含此账号，请先修改该文本，或等房间解散：',
      ],
      'destroy-callback-missing': [
        'A broadcast has just ended, and its callback may still arrive. Try again in five minutes:',
        '直播刚刚结束，其回调可能还会到达，请五分钟后重试：',
      ],
      'mentions-undecided': [
        "Other people's data mentions the account. Choose below whether to replace or keep the mentions:",
        '其他人的数据提到了此账号，请在下方选择替换还是保留这些提及：',
      ],
      'open-operation': ['A pending operation involves this account. Wait until it finishes:', '有未完成的操作涉及它，请等操作结束：'],
      'decisions-unconfirmed': [
        'Erasures are paused, because legal holds may have been lost. See the Health page.',
        '法律保全可能已丢失，抹除已暂停。请查看运行状况页面。',
      ],
      'admin-account': ['This service uses the account to call the vendor.', '它是本服务调用服务商时使用的账号。'],
    },
    mentionCount: (count: number) => [
      `${pluralize(count, 'mention', 'mentions')} in other text`,
      `其他文本中有 ${formatNumber(count)} 处提及`,
    ],
    mentionsDetail: ['These matches may be coincidences. Check them before you replace them.', '这些匹配可能只是巧合，替换前请先核对。'],
    repeated: (count: number) => [`${formatNumber(count)} times`, `${formatNumber(count)} 次`],
    firstMentions: (count: number) => [`The list covers only the first ${count}.`, `列表仅包含前 ${count} 处。`],
    replaceMentions: ['Replace these mentions too', '同时替换这些提及'],
    keepMentions: ['Keep these mentions', '保留这些提及'],
    effect: [
      'A pseudonym replaces the account in every event. The events, their times, and the totals are kept. Events that name the account permanently lose their text: the reasons that staff gave, including those of released legal holds, and room names, notices, and metadata. Save any case number that you still need.',
      '所有事件中的此账号都会被化名替换。事件本身、时间和各项合计会保留。涉及此账号的事件会永久失去其中的文字：工作人员填写的原因（包括已解除的法律保全的原因），以及房间名称、公告和元数据。如仍需要其中的案件编号，请先另行保存。',
    ],
    backups: [
      'Backups made before the erasure still contain the account. Delete them, or erase the account again after a restore.',
      '抹除之前的备份仍包含此账号。请删除这些备份，或在恢复后再次抹除。',
    ],
    operatorSteps: (count: number) => [
      `${pluralize(count, 'step', 'steps')} for the operator`,
      `运维人员还需完成的 ${formatNumber(count)} 个步骤（英文）`,
    ],
    running: ['The erasure has started and will continue in the background.', '抹除已开始，将自动完成。'],
    title: ['Erase this account', '抹除此账号'],
    preview: (events: number, rooms: number) => [
      `This account appears in ${pluralize(events, 'event', 'events')} in ${pluralize(rooms, 'room', 'rooms')}. Erasing it cannot be undone.`,
      `${formatNumber(rooms)} 个房间中有 ${formatNumber(events)} 个事件提到它。抹除后无法恢复。`,
    ],
    noMatch: ['Nothing matches this account', '没有与此账号匹配的记录'],
    noMatchDetail: [
      'An erasure would change no event. Check the ID, including its capital letters.',
      '抹除不会更改任何事件。请检查账号 ID，并注意大小写。',
    ],
    nothingErased: ['Nothing was erased, because no event matched the account.', '没有事件与此账号匹配，因此未抹除任何内容。'],
    done: ['Account erased. A pseudonym now appears in its place.', '账号已抹除，现以化名代替。'],
    reason: ['Reason (stored permanently; do not include the account name)', '原因（永久保存，请勿写出账号）'],
  },
}
