// Share one formatter, because creating one costs more than rendering a table row.
const { format: formatNumber } = new Intl.NumberFormat('en')
const pluralize = (count: number, singular: string, plural: string) => `${formatNumber(count)} ${count === 1 ? singular : plural}`

const capitalize = (text: string) => text.charAt(0).toUpperCase() + text.slice(1)

type OwnerSentence = <Owner>(when: string, owners: readonly Owner[], isDestroyed: boolean) => readonly (string | Owner)[]

/** All of the console's UI strings, each as an [English, Chinese] pair. */
const translations = {
  close: ['Close', '关闭'],
  cancel: ['Cancel', '取消'],
  copy: ['Copy', '复制'],
  copied: ['Copied', '已复制'],
  send: ['Send', '发送'],
  yes: ['Yes', '是'],
  no: ['No', '否'],
  more: ['More', '更多'],
  downloadCsv: ['Download CSV', '下载 CSV'],
  showAsTable: ['Show as table', '以表格显示'],
  any: ['Any', '不限'],
  clearFilters: ['Clear filters', '清除筛选'],
  suggestions: ['Suggestions', '建议'],
  searchTable: (table: string) => [`Search ${table}`, `在“${table}”中搜索`],
  rowCount: (rows: number) => [`${pluralize(rows, 'row', 'rows')}`, `${formatNumber(rows)} 行`],
  states: {
    loading: ['Loading…', '正在加载…'],
    retry: ['Try again', '重试'],
    unreachable: ['The service is unreachable', '无法连接服务'],
    unreachableDetail: ['Check your network connection.', '请检查网络连接。'],
    staleData: (at: string) => [`Showing data from ${at}.`, `此处显示的是 ${at} 的内容。`],
    forbidden: ['You do not have permission to do this', '您没有执行此操作的权限'],
    scopeMissing: (scope: string) => [
      `This requires the ${scope} scope. Ask an administrator for access.`,
      `需要 ${scope} 权限，请联系管理员开通。`,
    ],
    pageError: ['This page could not be displayed', '无法显示此页面'],
    reload: ['Reload page', '重新加载'],
    pageNotFound: ['Page not found', '页面不存在'],
    goHome: ['Go to the home page', '前往首页'],
    requestId: (id: string) => [`Request ID: ${id}`, `请求 ID：${id}`],
  },
  signIn: {
    about: ['See who owned each live room, how it changed, and who changed it.', '查看每个直播间的房主、变更内容和操作人。'],
    apiKey: ['API key', 'API 密钥'],
    signIn: ['Sign in', '登录'],
    withOidc: ['Sign in with your company account', '使用公司账号登录'],
    sandboxHint: [
      'This is a sandbox. The sign-in link and API key were printed in the terminal at startup.',
      '这是沙箱环境。登录链接和 API 密钥已在启动时输出到终端。',
    ],
    hint: [
      'Ask an administrator for an API key. The key is not stored. It is used only to start a session that lasts up to 12 hours.',
      '密钥由管理员发放。本页面不保存密钥，只用它换取最长 12 小时的会话。',
    ],
  },
  layout: {
    skipToContent: ['Skip to content', '跳到正文'],
    mainMenu: ['Main menu', '主菜单'],
    search: ['Find anything', '全局查找'],
    searchPlaceholder: ['Room, owner, or ID (press /)', '房间、房主或 ID（按 /）'],
    accountSummary: (rooms: number) => [
      rooms === 0 ? 'account' : `account, owns ${pluralize(rooms, 'room', 'rooms')}`,
      rooms === 0 ? '账号' : `账号，现有 ${formatNumber(rooms)} 个房间`,
    ],
    noResults: ['No results', '没有结果'],
    sandboxDetail: [
      'The service is connected to a simulated vendor. All rooms are sample data.',
      '服务连接的是模拟服务商，所有房间均为示例数据。',
    ],
    rooms: ['Rooms', '房间'],
    broadcasts: ['Broadcasts', '直播场次'],
    operations: ['Operations', '操作'],
    callbacks: ['Callbacks', '回调'],
    webhooks: ['Webhooks', 'Webhook'],
    feed: ['Feed', '事件流'],
    audit: ['Audit', '审计'],
    health: ['Health', '运行状况'],
    keys: ['Keys', '密钥'],
    healthStates: {
      checking: ['Checking', '检查中'],
      ready: ['Ready', '就绪'],
      held: ['Action required', '需要处理'],
      callbacksMissing: ['Callbacks are missing', '缺少回调'],
      webhooksFailing: ['Webhooks are failing', 'Webhook 故障'],
      notReady: ['Not ready', '未就绪'],
      unreachable: ['Unreachable', '无法连接'],
    },
    unreachableSince: (at: string) => [`Unreachable since ${at}`, `自 ${at} 起无法连接`],
  },
  userMenu: {
    title: (id: string) => [`Signed in as ${id}`, `已登录：${id}`],
    kinds: { apiKey: ['API key', 'API 密钥'], oidc: ['Account', '账号'] },
    sessionExpires: ['Session expires', '会话到期'],
    language: ['Language', '语言'],
    zone: ['Time zone', '时区'],
    signOut: ['Sign out', '退出登录'],
  },
  rooms: {
    search: ['Search rooms', '搜索房间'],
    statuses: { active: ['Active', '进行中'], destroyed: ['Destroyed', '已解散'] },
    category: ['Category', '分类'],
    visibility: ['Visibility', '可见性'],
    hidden: ['Hidden', '不公开'],
    updatedSince: ['Updated since', '更新时间不早于'],
    moreFilters: ['More filters', '更多筛选'],
    room: ['Room', '房间'],
    broadcastNumber: ['Broadcast no.', '第几次开播'],
    created: ['Created', '创建时间'],
    updated: ['Updated', '更新时间'],
    pendingCount: (count: number) => [pluralize(count, 'operation', 'operations'), `${formatNumber(count)} 个操作`],
    flags: { gap: ['Gap', '缺失'], late: ['Late', '迟到'], uncertain: ['Uncertain', '不确定'], anomaly: ['Anomaly', '异常'] },
    flagDetails: {
      gap: ['An owner change is missing from the owner trail.', '房主记录中缺少一次变更。'],
      late: ['A callback arrived out of order.', '有回调未按顺序到达。'],
      uncertain: ['The exact time of a change is unknown.', '某次变更的时间只知道大致范围。'],
      anomaly: ['See Anomalies on the Audit page.', '请查看“审计”页面中的“异常”。'],
    },
    roomCount: (count: number, hasMore: boolean) => [
      `${pluralize(count, 'room', 'rooms')}${hasMore ? ' loaded, scroll for more' : ''}`,
      `${formatNumber(count)} 个房间${hasMore ? '已加载，向下滚动加载更多' : ''}`,
    ],
    refreshList: (count: number) => [`${formatNumber(count)} changed. Refresh list`, `${formatNumber(count)} 个有变化，刷新列表`],
    indexBehind: ['The search index is catching up. This list may be out of date.', '搜索索引正在同步，列表可能不是最新的。'],
    empty: ['No rooms yet', '还没有房间'],
    emptyDetail: [
      'Rooms appear here when the vendor reports them. Check the Callbacks page to see whether callbacks are arriving.',
      '服务商上报后，房间会出现在这里。是否收到回调，请看“回调”页面。',
    ],
    noMatch: ['No rooms match these filters', '没有符合条件的房间'],
  },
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
  /** Labels keyed by API field name. A field that is not listed is displayed by its API name. */
  fields: {
    roomId: ['Room ID', '房间号'],
    reason: ['Reason', '原因'],
    onBehalfOf: ['On behalf of', '所代表的用户'],
    by: ['Key or account', '密钥或账号'],
    owner: ['Owner', '房主'],
    admins: ['Admins', '管理员'],
    status: ['Status', '状态'],
    newOwner: ['New owner', '新房主'],
    seatTemplate: ['Seat template', '麦位模板'],
    roomName: ['Name', '名称'],
    notice: ['Notice', '公告'],
    maxMemberCount: ['Maximum members', '人数上限'],
    activityStatus: ['Activity status', '活动状态'],
    category: ['Categories', '分类'],
    coverUrl: ['Cover image', '封面'],
    isPublicVisible: ['Public', '公开'],
    isMessageDisabled: ['Messages disabled', '全员禁言'],
    takeSeatMode: ['Seat mode', '上麦方式'],
    roomType: ['Type', '类型'],
    isSeatEnabled: ['Seats enabled', '启用麦位'],
    maxSeatCount: ['Maximum seats', '麦位上限'],
    customInfo: ['Custom information', '自定义信息'],
    backgroundUrl: ['Background image', '背景图'],
    isUnlimitedRoomEnabled: ['Unlimited members', '不限人数'],
    totalViewers: ['Viewers', '观看人数'],
    totalGiftsSent: ['Gifts', '礼物数'],
    totalGiftCoins: ['Gift coins', '礼物金币'],
    totalUniqueGiftSenders: ['Gift senders', '送礼人数'],
    totalLikesReceived: ['Likes', '点赞数'],
  },
  eventTypes: {
    RoomCreated: ['Room created', '房间已创建'],
    RoomUpdated: ['Room updated', '房间已更新'],
    OwnerChanged: ['Owner changed', '房主已变更'],
    RoomDestroyed: ['Room destroyed', '房间已解散'],
    RoomMetadataSet: ['Metadata set', '元数据已设置'],
    RoomMetadataDeleted: ['Metadata deleted', '元数据已删除'],
    RoomAdminsChanged: ['Admins changed', '管理员已变更'],
    RoomObserved: ['Checked with the vendor', '已向服务商核对'],
    RoomCreationRequested: ['Creation requested', '请求创建'],
    RoomUpdateRequested: ['Update requested', '请求更新'],
    OwnerChangeRequested: ['Owner change requested', '请求变更房主'],
    RoomDestructionRequested: ['Destruction requested', '请求解散'],
    RequestAccepted: ['Accepted by the vendor', '服务商已接受'],
    RequestRejected: ['Rejected', '已拒绝'],
    RequestUnresolved: ['Outcome unknown', '结果未知'],
  },
  sources: { callback: ['Callback', '回调'], command: ['Command', '命令'], reconciliation: ['Vendor check', '向服务商核对'] },
  actor: {
    requestedBy: (id: string, onBehalfOf?: string) => [
      onBehalfOf ? `Requested by ${id} on behalf of ${onBehalfOf}` : `Requested by ${id}`,
      onBehalfOf ? `由 ${id} 代表 ${onBehalfOf} 请求` : `由 ${id} 请求`,
    ],
    ambiguous: ['(another request also matches)', '（也可能对应另一个请求）'],
    system: ['The vendor', '服务商'],
    apiClient: (id: string) => [`API client ${id}`, `API 客户端 ${id}`],
  },
  /** The relative time for anything less than a minute ago. */
  justNow: ['just now', '刚刚'],
  timeInput: {
    invalid: [
      'Enter a time such as 2026-03-26 17:29 or 2026-03-26T17:29:16Z.',
      '请输入时间，例如 2026-03-26 17:29 或 2026-03-26T17:29:16Z。',
    ],
    ambiguous: ['This time occurred twice because clocks were set back. Choose one.', '由于时钟回拨，此时间出现过两次，请选择其一。'],
    nonexistent: ['This time does not exist because clocks were set forward.', '由于时钟拨快，此时间不存在。'],
    pick: ['Pick a time', '选择时间'],
  },
  room: {
    notFound: ['Room not found in the ledger', '账本中没有这个房间'],
    notFoundDetail: [
      'Rooms appear when the vendor reports them. If this room was created before the ledger was set up, an administrator can add it with “Check with the vendor”.',
      '服务商上报后房间才会出现。在启用账本之前就存在的房间，由管理员向服务商核对后加入。',
    ],
    destroyed: ['Destroyed', '解散时间'],
    destroyedPrefix: ['Destroyed:', '解散时间：'],
    becameOwnerPrefix: ['Became owner:', '成为房主的时间：'],
    cause: ['Cause', '原因'],
    details: ['Details', '详细信息'],
    currentState: ['Current state', '当前状态'],
    pastState: ['State at the selected time', '所选时间的状态'],
    lastReported: (at: string) => [`Last reported by the vendor on ${at}.`, `服务商最近一次上报于 ${at}。`],
    mayChange: ['A pending operation may change this room.', '有操作尚未完成，内容可能改变。'],
    uncertain: (field: string, candidates: readonly string[], after: string | null, by: string) => [
      `${field} changed ${after ? `between ${after} and ${by}` : `before ${by}`}, but the changes were not reported. It may have been ${candidates.join(', ')}, or another value.`,
      `${field}：${candidates.join(' 或 ')}，或其间的其他值。${after ? `${after} 与 ${by} 之间` : `${by} 之前`}的变更没有上报。`,
    ],
    reconcile: ['Check with the vendor', '向服务商核对'],
    reconcileOutcomes: {
      adopted: ['The vendor has this room, and the ledger is now tracking it.', '服务商处有此房间，账本从现在起开始记录。'],
      changed: ['The vendor had newer data, which has been recorded.', '服务商处有更新的内容，现已记录。'],
      unchanged: ['The ledger matches the vendor.', '服务商的内容与账本一致。'],
    },
    pointInTime: ['Point-in-time view', '按时间点查看'],
    backToNow: ['Back to now', '回到现在'],
    at: ['At', '时间点'],
    knownAt: ['Known at', '以何时所知为准'],
    show: ['Show', '显示'],
    timeZoneHint: (zone: string) => [`Times are in ${zone}`, `时区：${zone}`],
    slider: ['Point in time', '要查看的时间点'],
    atTime: (at: string) => [`On ${at}`, `在 ${at}`],
    asKnownAt: (at: string) => [`as known on ${at}`, `按 ${at} 所知`],
    /**
     * Builds the sentence that names the owner. `when` combines `atTime` and `asKnownAt`, and is empty for the current state.
     * If the owner is unknown, `owners` lists the candidates. For a destroyed room, the sentence names the last
     * owner.
     */
    ownerSentence: [
      (when, owners, isDestroyed) => {
        const destroyed = when ? `${capitalize(when)}, the room had already been destroyed` : 'The room has been destroyed'
        const active = when ? `${capitalize(when)}, the owner was` : 'The owner is'
        const opening = isDestroyed ? `${destroyed}. Its last owner was` : active
        if (owners.length === 0) {
          return [`${opening} unknown.`]
        }
        if (owners.length === 1) {
          return [`${opening} `, owners[0]!, '.']
        }
        const candidates = owners.flatMap((owner, index) => (index === 0 ? [owner] : [' or ', owner]))
        return [`${opening} unknown. It may have been `, ...candidates, ', or an unreported owner in between.']
      },
      (when, owners, isDestroyed) => {
        const prefix = when && `${when}，`
        const opening = isDestroyed ? `${prefix}房间已解散，最后的房主` : `${prefix}房主`
        if (owners.length === 0) {
          return [`${opening}未知。`]
        }
        if (owners.length === 1) {
          return [`${opening}是 `, owners[0]!, '。']
        }
        const candidates = owners.flatMap((owner, index) => (index === 0 ? [owner] : [' 或 ', owner]))
        return [`${opening}未知：可能是 `, ...candidates, '，也可能是其间未上报的其他人。']
      },
    ] as readonly OwnerSentence[],
  },
  trail: {
    title: ['Owner trail', '房主记录'],
    broadcast: ['Broadcast', '第几次开播'],
    broadcastNumber: (life: number) => [`Broadcast ${life}`, `第 ${life} 次开播`],
    timeline: ['Owners over time', '各时段的房主'],
    unknownOwner: (owners: readonly string[]) => [`Unknown: ${owners.join(', ')}, or someone else`, `未知：${owners.join('、')} 或其他人`],
    ownerCount: (count: number) => [`${formatNumber(count)} owners`, `${formatNumber(count)} 位房主`],
    showAll: (count: number) => [`Show all ${formatNumber(count)}`, `显示全部 ${formatNumber(count)} 条`],
    gaps: (count: number) => [
      `The owner trail has ${pluralize(count, 'gap', 'gaps')} where at least one owner change was never reported.`,
      `${formatNumber(count)} 处缺口：每处至少有一次房主变更从未上报。`,
    ],
    start: ['Start', '开始'],
    end: ['End', '结束'],
    ongoing: ['Ongoing', '至今'],
    unknownTime: ['Unknown', '未知'],
    timeRange: (after: string | null, by: string) => [
      after ? `between ${after} and ${by}` : `no later than ${by}`,
      after ? `${after} 与 ${by} 之间` : `不晚于 ${by}`,
    ],
    changedBy: ['Changed by', '操作人'],
    evidence: ['Evidence', '依据'],
    inferred: ['Inferred', '推断'],
    recorded: ['recorded', '记录于'],
    receiptTime: ['timestamp is the time of receipt', '以收到时间为准'],
  },
  history: {
    title: ['History', '历史'],
    order: ['Sort order', '排序方式'],
    newestFirst: ['Newest first', '最新在前'],
    oldestFirst: ['Oldest first', '最早在前'],
    time: ['Time', '时间'],
    event: ['Event', '事件'],
    actor: ['Actor', '操作人'],
    afterDestroy: ['After destruction', '解散之后'],
    superseded: ['(superseded by a newer value)', '（已被更新的值取代）'],
    eventCount: (count: number) => [pluralize(count, 'event', 'events'), `${formatNumber(count)} 个事件`],
    sender: (from: string, command: string) => [`${command}, sent by ${from}`, `${command}，来自 ${from}`],
  },
  commands: {
    unchanged: ['There are no changes to save', '没有需要保存的改动'],
    conflict: ['The room changed while you were editing', '房间在您编辑期间发生了变化'],
    conflictDetail: (owner: string, name: string) => [
      `Its owner is now ${owner}, and its name is “${name}”. Your change was not applied.`,
      `现在的房主是 ${owner}，名称是“${name}”。您的更改尚未执行。`,
    ],
    acknowledgeConflict: ['Continue anyway', '仍然继续'],
    showCurl: ['Show as curl', '显示 curl 命令'],
    neverOwned: (account: string) => [`${account} has never owned a room in this ledger.`, `${account} 在本账本中从未拥有过房间。`],
    transferBack: (owner: string) => [`Transfer back to ${owner}`, `交还给 ${owner}`],
    currentOwner: (owner: string) => [`The current owner is ${owner}.`, `现在的房主是 ${owner}。`],
    destroyDetail: ['Everyone will be removed from the room. This cannot be undone.', '房间内所有人都会被请出，且无法恢复。'],
    typeToConfirm: (id: string) => [`Type ${id} to confirm`, `输入 ${id} 以确认`],
    initialOwner: ['Owner (default: the admin account)', '房主（不填则为管理账号）'],
  },
  operations: {
    operation: ['Operation', '操作'],
    requested: ['Requested', '请求'],
    vendorResponse: ['Vendor response', '服务商响应'],
    kinds: {
      'create-room': ['Create room', '创建房间'],
      'update-room': ['Edit room', '编辑房间'],
      'change-owner': ['Change owner', '变更房主'],
      'destroy-room': ['Destroy room', '解散房间'],
    },
    statuses: {
      requested: ['requested', '已请求'],
      accepted: ['accepted', '已接受'],
      confirmed: ['confirmed', '已确认'],
      rejected: ['rejected', '已拒绝'],
      unresolved: ['unresolved', '未决'],
    },
    statusDetails: {
      requested: ['The request is recorded. Waiting for the vendor to respond.', '请求已记录，正在等待服务商响应。'],
      accepted: ['The vendor returned OK. The room will update when the callback arrives.', '服务商已返回 OK，收到回调后房间才会更新。'],
      confirmed: ['The vendor reported the change.', '服务商已上报该变更。'],
      rejected: ['Nothing was changed.', '没有任何改变。'],
      unresolved: ['The outcome is unknown. The service is checking with the vendor.', '结果未知，服务正在向服务商核对。'],
    },
    /** Messages for failures that the vendor's response does not explain. A cause that is not listed is displayed by its API name. */
    causes: {
      'accepted-but-not-done': ['The vendor returned OK but did not apply the change.', '服务商返回了 OK，但没有执行变更。'],
      'not-as-requested': ['The vendor gave no clear response and did not apply the change.', '服务商没有明确响应，也没有执行变更。'],
      timeout: ['The vendor did not respond in time.', '服务商响应超时。'],
    } as Readonly<Record<string, readonly string[]>>,
    unverified: (fields: readonly string[]) => [`Not verified: ${fields.join(', ')}`, `未核实：${fields.join('、')}`],
    emptyForRoom: ['No operations yet.', '还没有操作。'],
    requestedBy: ['Requested by', '请求者'],
    requestedSince: ['Requested since', '请求时间不早于'],
    pending: ['Pending', '未完成'],
    pendingDetail: [
      'The vendor has not confirmed these operations yet. The service keeps checking until each one is resolved.',
      '服务商尚未确认这些操作。服务会持续查询，直到每个操作都有结果。',
    ],
    all: ['All operations', '全部操作'],
    noMatch: ['No operations match these filters', '没有符合条件的操作'],
  },
  callbacks: {
    waiting: ['Waiting for the first callback', '正在等待第一个回调'],
    waitingDetail: [
      'Callbacks appear here as they arrive. Configure this callback URL at the vendor:',
      '回调到达后会显示在这里。请在服务商处配置此回调 URL：',
    ],
    missingDetail: [
      'Check the callback URL, callback types, and token in the vendor’s settings. Last detected:',
      '请检查服务商处的回调 URL、已开启的回调和令牌。最近一次发现：',
    ],
    callbackUrl: ['Callback URL', '回调 URL'],
    lastReceived: ['Last received', '最近收到'],
    recent: (count: number) => [`Recent callbacks (${formatNumber(count)})`, `最近的回调（${formatNumber(count)} 个）`],
    lastHour: ['Last hour', '最近一小时'],
    recentCounts: (lastFiveMinutes: number, lastHour: number) => [
      `${formatNumber(lastFiveMinutes)} in the last 5 minutes, ${formatNumber(lastHour)} in the last hour.`,
      `最近 5 分钟 ${formatNumber(lastFiveMinutes)} 个，最近一小时 ${formatNumber(lastHour)} 个。`,
    ],
    minute: ['Minute', '分钟'],
    count: ['Callbacks', '回调数'],
    result: ['Result', '处理结果'],
    results: ['Results', '处理结果'],
    delay: ['Delay', '延迟'],
    maxDelay: ['Longest delay', '最长延迟'],
    seconds: (seconds: number) => [`${seconds.toFixed(1)} s`, `${seconds.toFixed(1)} 秒`],
    slowLegend: (seconds: number) => [
      `A minute is highlighted if one of its callbacks was delayed by more than ${seconds} s.`,
      `高亮的分钟内，有回调在变更发生 ${seconds} 秒之后才到达。`,
    ],
    resultNames: {
      recorded: ['Recorded', '已记录'],
      duplicate: ['Duplicate', '重复'],
      ignored: ['Ignored', '已忽略'],
      kept: ['Stored', '已存储'],
      quarantined: ['Quarantined', '已隔离'],
      refused: ['Rejected', '已拒绝'],
      failed: ['Failed', '失败'],
    },
    neverReceived: ['Never received', '从未收到'],
    neverReceivedDetail: [
      'These callback types have never been received. If you expect them, check that they are enabled in the vendor’s settings.',
      '这些回调尚未收到过。如果本应收到，请检查是否已在服务商处开启。',
    ],
    rejections: ['Rejected callbacks', '被拒绝的回调'],
    noRejections: ['No callbacks have been rejected.', '没有被拒绝的回调。'],
    sender: ['Sender', '发送方'],
    quarantine: ['Quarantine', '隔离区'],
    quarantineDetail: [
      'The ledger did not recognize these callbacks. They are stored so that you can replay them after an upgrade.',
      '账本无法识别这些回调。它们已被保存，升级后可以重放。',
    ],
    noQuarantine: ['No callbacks are in quarantine.', '隔离区为空。'],
    quarantineReason: ['Reason', '原因'],
    body: ['Body', '正文'],
    replay: ['Replay', '重放'],
    replayResults: {
      recorded: ['Recorded', '已记录'],
      duplicate: ['Duplicate', '重复'],
      ignored: ['Ignored', '已忽略'],
      kept: ['Stored', '已存储'],
    },
  },
  webhooks: {
    empty: ['No webhooks yet.', '还没有 Webhook。'],
    newWebhook: ['New webhook', '新建 Webhook'],
    create: ['Create webhook', '创建 Webhook'],
    createdTitle: ['Webhook', 'Webhook'],
    alreadyExists: ['This webhook already exists with the same settings.', '此 Webhook 已存在，且设置相同。'],
    url: ['Endpoint URL', '接收端 URL'],
    from: ['Start from', '从何处开始'],
    batch: ['Events per delivery (1 to 500)', '每次投递的事件数（1 到 500）'],
    types: ['Event types (default: all)', '事件类型（不选则为全部）'],
    state: ['State', '状态'],
    states: { active: ['Active', '运行中'], paused: ['Paused', '已暂停'], failed: ['Failed', '已失败'] },
    failing: ['Failing', '投递失败'],
    failingSince: ['Failing since', '开始失败的时间'],
    nextAttempt: ['Next attempt', '下次尝试'],
    lastResponse: ['Last response', '最近的响应'],
    recentResponses: ['Recent responses', '最近的响应'],
    blockedRooms: ['Blocked rooms', '受阻的房间'],
    blockedRoomsDetail: [
      'Each of these rooms has an event that could not be delivered, which blocks the room’s later events. Other rooms are not affected.',
      '这些房间的下一个事件投递失败，后续事件因此受阻。其他房间不受影响。',
    ],
    roomBlocked: (roomId: string) => [`Deliveries for ${roomId} are blocked`, `${roomId} 的投递受阻`],
    skip: ['Skip event', '跳过该事件'],
    manage: ['Manage', '管理'],
    sendTest: ['Send test event', '发送测试事件'],
    delivered: ['Delivered', '已送达'],
    deliveryFailed: ['Delivery failed', '投递失败'],
    rotateSecret: ['Rotate secret', '轮换密钥'],
    secretDetail: [
      'Use this secret to verify signatures at your endpoint. When you rotate a secret, the previous one stays valid for 24 hours.',
      '请在接收端用此密钥验证签名。轮换密钥后，旧密钥在 24 小时内仍然有效。',
    ],
    bodyDetail: [
      "The content type is application/cloudevents+json. In Express, read the body with express.raw({ type: '*/*' }) instead of express.json().",
      "请求体的类型是 application/cloudevents+json。Express 须用 express.raw({ type: '*/*' }) 读取，express.json() 读不到。",
    ],
    deleteDetail: [
      'The endpoint will receive no more events, including those that are still pending.',
      '不再向该接收端发送事件，等待中的事件也不会发送。',
    ],
    confirmDelete: (name: string) => [`Delete ${name}`, `删除 ${name}`],
  },
  feed: {
    live: ['Live', '实时'],
    pause: ['Pause', '暂停'],
    resume: ['Resume', '继续'],
    paused: (count: number) => [`Paused, ${pluralize(count, 'event', 'events')} waiting`, `已暂停，${formatNumber(count)} 个事件等待显示`],
    waiting: ['Waiting for the next event', '等待下一个事件'],
    recorded: ['Recorded', '记录时间'],
    type: ['Type', '类型'],
    schema: ['Schema', '数据格式'],
    consumers: ['Consumers', '消费者'],
    noConsumers: ['No consumers yet.', '还没有消费者。'],
    name: ['Name', '名称'],
    createdBy: ['Created by', '创建者'],
    lag: ['Lag', '积压'],
    behind: (count: number, atLeast: boolean) => [
      `${atLeast ? 'at least ' : ''}${pluralize(count, 'event', 'events')}`,
      `落后${atLeast ? '至少' : ''} ${formatNumber(count)} 个事件`,
    ],
    upToDate: ['Up to date', '已是最新'],
    actions: ['Actions', '操作'],
    seek: ['Set position', '设置位置'],
    seekTo: ['Continue from', '从何处继续'],
    seekDetail: ['start, now, a cursor, or a time', 'start、now、游标或时间'],
    delete: ['Delete', '删除'],
    deleteDetail: (name: string) => [
      `Delete ${name}? Any program that uses this consumer will get an error and must register again.`,
      `删除 ${name}？使用它的程序会收到错误，需要重新登记。`,
    ],
    snippets: ['Read the feed from a program', '用程序读取'],
    snippetsDetail: [
      'These examples use the filters above and read the API key from the API_KEY environment variable.',
      '这些示例使用上方的筛选条件，并从环境变量 API_KEY 读取 API 密钥。',
    ],
  },
  audit: {
    integrity: ['Ledger integrity', '账本完整性'],
    download: ['Download', '下载'],
    key: ['Public key', '公钥'],
    checkpoint: ['Checkpoint', '检查点'],
    verifier: ['Offline verifier', '离线验证程序'],
    noCheckpoint: [
      'No checkpoint has been signed yet. The first one is signed within a minute of the first event.',
      '还没有签名的检查点。第一个事件之后一分钟内会有第一个检查点。',
    ],
    latestCheckpoint: (size: number, at: string) => [
      `The latest checkpoint covers ${pluralize(size, 'event', 'events')} and was signed on ${at}`,
      `最新检查点包含 ${formatNumber(size)} 个事件，签名于 ${at}`,
    ],
    consistent: (summary: string, savedAt: string) => [
      `${summary}. It is consistent with the checkpoint from ${savedAt} that this browser saved.`,
      `${summary}，与本浏览器保存的 ${savedAt} 的检查点一致。`,
    ],
    firstVisit: (summary: string) => [
      `${summary}. This browser has saved the checkpoint and will compare it with the next one.`,
      `${summary}。浏览器已保存该检查点，下次会与新的检查点比对。`,
    ],
    altered: ['The ledger has been altered since your last visit', '自您上次访问以来，账本被改动过'],
    unsigned: ['The latest checkpoint is not signed by the key that this browser trusts', '最近的检查点不是由本浏览器信任的密钥签名的'],
    alteredDetail: [
      'The ledger is not consistent with the checkpoint that this browser saved. Either a backup was restored or the ledger was modified. Keep this page open, and check the ledger against a checkpoint that someone else has saved.',
      '账本与本浏览器保存的检查点不一致。可能恢复过备份，也可能账本被改动过。请不要关闭此页面，并与他人保存的检查点比对。',
    ],
    ownerLookup: ['Find a room’s owner', '查询房主'],
    dateAndTime: ['Date and time', '日期和时间'],
    find: ['Find', '查询'],
    timeZoneHint: (zone: string) => [`Times are in ${zone}`, `时区：${zone}`],
    viewRoom: ['View room details', '查看房间详情'],
    printableReport: ['Printable report', '可打印的报告'],
    exportWithProof: ['Export with proof', '带证明的导出'],
    publicKey: ['Public key (default: this ledger’s key)', '公钥（不填则为本账本的公钥）'],
    event: ['Event', '事件'],
    eventNumber: (count: number) => [`Event ${count}`, `事件 ${count}`],
    anomalies: ['Anomalies', '异常'],
    noAnomalies: ['No anomalies need review.', '没有需要审核的异常。'],
    noMatch: ['No anomalies match these filters.', '没有符合筛选条件的异常。'],
    kind: ['Kind', '类型'],
    detected: ['Detected', '发现时间'],
    reviewed: { false: ['Not reviewed', '未审核'], true: ['Reviewed', '已审核'] },
    reviewStatus: ['Review status', '审核状态'],
    reviews: ['Reviews', '审核记录'],
    select: ['Select', '选择'],
    selectAll: (count: number) => [`Select all ${formatNumber(count)}`, `全选（${formatNumber(count)} 个）`],
    note: ['Review note', '审核说明'],
    saveNote: (count: number) => [
      count > 1 ? `Save note for ${formatNumber(count)} anomalies` : 'Save note',
      count > 1 ? `为 ${formatNumber(count)} 个异常保存说明` : '保存说明',
    ],
    unreviewedCount: (count: number) => [`${pluralize(count, 'anomaly', 'anomalies')} to review`, `${formatNumber(count)} 个异常待审核`],
    accessLog: ['Access log', '访问日志'],
    accessLogDetail: [
      'Shows who read audit data and who acted as an administrator. Viewing this log is also recorded.',
      '谁查阅过审计内容、谁以管理员身份操作过。您的查阅也会被记录。',
    ],
    show: ['Show', '显示'],
    request: ['Request', '请求'],
    denied: ['denied', '被拒绝'],
  },
  anomalies: {
    'owner-change-unreported': {
      title: ['Unreported owner change', '未上报的房主变更'],
      detail: [
        'A check with the vendor found a different owner. No callback reported the change, and it was not requested through this service.',
        '向服务商核对时发现房主已变。没有回调报告此变更，也无人通过本服务请求过。',
      ],
    },
    'owner-gap': {
      title: ['Gap in the owner trail', '房主记录有缺口'],
      detail: [
        'An owner change names a previous owner who was never reported as taking over the room.',
        '服务商提到了一位此前从未上报的前任房主。',
      ],
    },
    'late-callback': {
      title: ['Late callback', '回调迟到'],
      detail: ['A callback arrived long after the change that it reports.', '回调在所报告的事情发生很久之后才到达。'],
    },
    'changed-after-destroy': {
      title: ['Changed after the room was destroyed', '解散后仍有变化'],
      detail: ['The vendor reported a change to a room that had already been destroyed.', '服务商上报了已解散房间的变更。'],
    },
    'confirmed-by-reconciliation': {
      title: ['Confirmed without a callback', '没有回调即确认'],
      detail: [
        'A check with the vendor showed that a command was applied, but no callback reported it.',
        '向服务商查询得知命令已执行，但没有收到回调。',
      ],
    },
    'operator-new-to-room': {
      title: ['First change by an account or key', '首次在此房间操作'],
      detail: ['An account or API key made or requested its first change to this room.', '某个账号或密钥第一次在此房间操作。'],
    },
    'accepted-but-not-done': {
      title: ['Accepted but not applied', '已接受但未执行'],
      detail: ['The vendor returned OK but did not apply the change.', '服务商返回了 OK，但没有执行变更。'],
    },
    'implausible-time': {
      title: ['Implausible timestamp', '时间戳不合理'],
      detail: ['The vendor sent a timestamp that cannot be correct.', '服务商发送的时间戳不可能正确。'],
    },
    'events-missing': {
      title: ['Missing events', '缺少事件'],
      detail: ['The room’s earliest events were deleted from the event store.', '该房间最早的事件已从事件存储中删除。'],
    },
  },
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
  health: {
    working: ['Working', '运行正常'],
    notWorking: ['Not working', '无法工作'],
    warningSeparator: [', but ', '，但'],
    fatalSeparator: [': ', '：'],
    /** Each message completes the status headline, as in "Working, but callbacks are missing". */
    problems: {
      store: ['the event store cannot be read or written', '存储无法读写'],
      stopped: (name: string, reason: string) => [`${name} has stopped: ${reason}`, `${name} 已停止：${reason}`],
      vendor: (cause?: string) => [
        `the vendor is not responding${cause ? ` (${cause})` : ''}`,
        `服务商没有响应${cause ? `（${cause}）` : ''}`,
      ],
      drift: ['some rooms are missing at the vendor and need your decision', '有房间消失，需要您决定'],
      callbacks: ['callbacks are missing', '缺少回调'],
      webhook: (name: string, since: string | null) => [
        since ? `webhook ${name} has been failing since ${since}` : `webhook ${name} is failing`,
        `Webhook ${name} ${since ? `自 ${since} 起` : ''}投递失败`,
      ],
      forwards: (count: number) => [
        `${pluralize(count, 'backend is', 'backends are')} not accepting forwarded callbacks`,
        `${formatNumber(count)} 个后端没有接收转发的回调`,
      ],
      checkpoint: (reason: string) => [`checkpoints are not being signed: ${reason}`, `检查点没有签名：${reason}`],
      sink: (reason: string) => [`checkpoints are not being copied: ${reason}`, `检查点没有复制：${reason}`],
      index: ['the search index is behind', '搜索索引落后'],
      consumer: ['a feed consumer is behind', '事件流的一个消费者落后'],
    },
    components: ['Components', '组件'],
    store: ['Event store', '事件存储'],
    megabytes: (size: number) => [
      `${size.toLocaleString('en', { maximumSignificantDigits: 2 })} MB`,
      `${size.toLocaleString('zh-CN', { maximumSignificantDigits: 2 })} MB`,
    ],
    rebuilding: ['Rebuilding', '正在重建'],
    behind: (lag: number) => [`${lag.toLocaleString('en')} behind`, `落后 ${formatNumber(lag)}`],
    searchIndex: ['Search index', '搜索索引'],
    merkleTree: ['Merkle tree', 'Merkle 树'],
    vendor: ['Vendor', '服务商'],
    vendorRequests: (inFlight: number, queued: number) => [
      `${pluralize(inFlight, 'request', 'requests')} in flight, ${queued} queued`,
      `${formatNumber(inFlight)} 个请求进行中，${formatNumber(queued)} 个排队`,
    ],
    drift: ['Drift scan', '差异扫描'],
    driftStates: {
      running: ['Running', '运行中'],
      held: ['Paused, action required', '已暂停，需要处理'],
      accepted: ['Marking missing rooms as destroyed', '正在记录消失的房间'],
    },
    checkpoint: ['Last checkpoint', '最近的检查点'],
    eventCount: (size: number) => [pluralize(size, 'event', 'events'), `${formatNumber(size)} 个事件`],
    noneYet: ['None yet', '还没有'],
    sink: ['Checkpoint copies', '检查点副本'],
    lastCopied: ['Last copied', '最近复制'],
    notConfigured: ['Not configured', '未配置'],
    consumers: ['Feed consumers', '事件流的消费者'],
    consumerCount: (count: number) => [pluralize(count, 'consumer', 'consumers'), `${formatNumber(count)} 个消费者`],
    webhooks: ({ active, failing, paused, failed }: Readonly<Record<'active' | 'failing' | 'paused' | 'failed', number>>) => [
      [`${active} active`, failing && `${failing} failing`, paused && `${paused} paused`, failed && `${failed} failed`]
        .filter(Boolean)
        .join(', '),
      [`${active} 个运行中`, failing && `${failing} 个投递失败`, paused && `${paused} 个已暂停`, failed && `${failed} 个已失败`]
        .filter(Boolean)
        .join('，'),
    ],
    unreported: (changes: number) => [
      `In the last hour, checks with the vendor found ${pluralize(changes, 'change', 'changes')} that no callback reported.`,
      `最近一小时内，向服务商查询时发现 ${formatNumber(changes)} 处变化没有回调报告。`,
    ],
    version: ['Version', '版本'],
    startedAt: (node: string) => [`Node ${node}, running since`, `Node ${node}，启动于：`],
    missingRoomsTitle: (count: number) => [
      count === 1 ? 'Was this room destroyed?' : `Were these ${formatNumber(count)} rooms destroyed?`,
      `这 ${formatNumber(count)} 个房间已经解散了吗？`,
    ],
    missingRoomsDetail: (missing: number, checked: number) => [
      `Of the ${pluralize(checked, 'room', 'rooms')} checked in a one-hour period, the vendor could not find ${formatNumber(missing)}. This may be an outage, so no rooms will be marked as destroyed until you confirm.`,
      `一小时内查询的 ${formatNumber(checked)} 个房间中，有 ${formatNumber(missing)} 个在服务商处没有显示。这可能是故障，所以在您决定之前不会记录。`,
    ],
    moreRooms: (count: number) => [`${pluralize(count, 'more room', 'more rooms')}`, `另外 ${formatNumber(count)} 个房间`],
    decisions: {
      accept: (count: number) => [
        `Yes, record ${pluralize(count, 'room', 'rooms')} as destroyed`,
        `是，将 ${formatNumber(count)} 个房间记录为已解散`,
      ],
      discard: ['No, keep them active', '否，保持进行中'],
    },
    recordingProgress: (done: number, count: number) => [
      `${done.toLocaleString('en')} of ${pluralize(count, 'room', 'rooms')} recorded as destroyed`,
      `${formatNumber(count)} 个房间中，已记录 ${formatNumber(done)} 个`,
    ],
  },
  production: {
    title: ['Production checklist', '生产环境检查清单'],
    remaining: (count: number) => [
      count === 0 ? 'All checks passed' : `${formatNumber(count)} to do`,
      count === 0 ? '所有检查均已通过' : `${formatNumber(count)} 项待办`,
    ],
    done: ['Done', '完成'],
    todo: ['To do', '待办'],
    checks: {
      'real-vendor': ['Connected to a real vendor', '已连接真实的服务商'],
      'api-keys': ['Each client has its own API key', '每个客户端都有自己的 API 密钥'],
      'ledger-origin': ['The ledger has a unique name', '账本有唯一的名称'],
      'checkpoint-sink': ['Checkpoints are copied to external storage', '检查点会复制到外部存储'],
      'reason-required': ['Commands require a reason', '命令必须说明原因'],
      'callbacks-signed': ['Callbacks are signed', '回调带有签名'],
      'callback-path-secret': ['The callback URL contains a secret', '回调 URL 包含密钥'],
      'callback-senders': ['Callbacks are accepted only from the vendor', '只接受服务商发来的回调'],
      'public-url-https': ['Served over HTTPS', '通过 HTTPS 访问'],
      'trusted-proxies': ['Trusted proxies are configured', '已配置可信代理'],
      'metrics-closed': ['Metrics are not public', '指标不对所有人开放'],
      'store-password': ['The event store’s default password has been changed', '已更改事件存储的默认密码'],
      'store-tls': ['The event store connection uses TLS', '通过 TLS 连接事件存储'],
      'signing-key-apart': ['The signing key is stored separately from the data', '签名密钥与数据分开存放'],
    } as Readonly<Record<string, readonly string[]>>,
    /** The descriptions of the checklist items. Only the Chinese text is needed here, because the service provides the English text. */
    details: {
      'real-vendor': [undefined, 'LIVE_BASE_URL 没有指向服务商：由沙箱代替，其中的房间均为虚构。'],
      'api-keys': [undefined, '没有设置 API_KEYS_FILE：没有程序拥有自己的密钥。'],
      'ledger-origin': [
        undefined,
        'LEDGER_ORIGIN 仍是默认值：其他账本的检查点也使用这个名称。请在首次启动前选定自己的名称，之后不再更改。',
      ],
      'checkpoint-sink': [
        undefined,
        '没有设置 AUDIT_CHECKPOINT_SINK：能恢复或改动存储的人，也能改动其中的检查点。请把检查点复制到他们无法触及的地方。',
      ],
      'reason-required': [undefined, 'REQUIRE_REASON 为 false：没有原因的命令也会被接受，而审计员会问起原因。'],
      'callbacks-signed': [undefined, '没有设置 LIVE_CALLBACK_TOKEN：回调没有签名，任何知道地址的人都能发送虚假的事实。'],
      'callback-path-secret': [undefined, '没有设置 LIVE_CALLBACK_PATH_SECRET：泄露的签名在一分钟内仍可使用。'],
      'callback-senders': [undefined, '没有设置 LIVE_CALLBACK_ALLOWED_IPS：任何地址发来的回调都会被接受，而不仅是服务商的。'],
      'public-url-https': [undefined, 'PUBLIC_URL 不是 https:// 地址：发给服务的内容，包括密钥，可能在途中被读取。'],
      'trusted-proxies': [undefined, '没有设置 TRUSTED_PROXIES：在 TLS 所需的代理之后，所有客户端会被当作同一个。'],
      'metrics-closed': [undefined, '没有设置 METRICS_SCOPE：任何能访问服务的人都能读取指标。'],
      'store-password': [undefined, 'EVENT_STORE_URL 使用 EventStoreDB 的初始密码：请在服务器和此处更改。'],
      'store-tls': [undefined, 'EVENT_STORE_URL 含有 tls=false：途中的任何人都能读取和改动账本。'],
      'signing-key-apart': [
        undefined,
        'AUDIT_SIGNING_KEY_FILE 在数据文件夹中：请在安全的地方保存一份副本。没有它，就无法再以本账本的名义签名。',
      ],
    } as Readonly<Record<string, readonly (string | undefined)[]>>,
  },
  keys: {
    list: ['API keys', 'API 密钥'],
    empty: [
      'No API keys are configured. If OIDC is set up, users can still sign in with a company account.',
      '没有设置密钥。如果已配置，公司账号仍可登录。',
    ],
    id: ['Key name', '密钥名称'],
    scopes: ['Scopes', '权限'],
    mayActFor: ['Can act on behalf of others', '可代表他人'],
    mayActForDetail: ['can identify the person behind a request with On-Behalf-Of', '可以注明调用背后的人（On-Behalf-Of）'],
    lastUsed: ['Last used', '最近使用'],
    generate: ['Generate a key', '生成密钥'],
    generateDetail: [
      'The secret is generated in your browser. Give it to the client that will use it. The service needs only the hash: add the generated line to API_KEYS_FILE, then send SIGHUP to the service.',
      '密钥在本浏览器中生成，交给程序使用。服务只得到其哈希值：请把这一行加入 API_KEYS_FILE，并向服务发送 SIGHUP 信号。',
    ],
    scopeDetails: {
      'rooms:read': ['rooms, histories, operations', '房间、历史、操作'],
      'rooms:command': ['create, edit, and destroy rooms', '创建、更改和解散房间'],
      'events:read': ['the feed, webhooks', '事件流、Webhook'],
      'audit:read': ['exports, proofs, the access log', '导出、证明、访问日志'],
      admin: ['callbacks, health, keys', '回调、运行状况、密钥'],
    },
    secret: ['Secret (shown only once)', '密钥（仅显示一次）'],
    entry: ['Line to add to API_KEYS_FILE', '加入 API_KEYS_FILE 的一行'],
    testTitle: ['Test a credential', '测试凭证'],
    test: ['Test', '测试'],
    token: ['API key or token', 'API 密钥或令牌'],
    valid: ['The credential is valid and can read rooms', '凭证有效，可以读取房间'],
    validWithoutRoomAccess: ['The credential is valid but cannot read rooms', '凭证有效，但不能读取房间'],
  },
}

/** The type of the UI strings for one language. Each [English, Chinese] pair becomes a single value. */
type Localized<Texts> = Texts extends readonly (infer Value)[]
  ? Value
  : Texts extends (...values: infer Values) => readonly (infer Value)[]
    ? (...values: Values) => Value
    : { readonly [Name in keyof Texts]: Localized<Texts[Name]> }

const localize = <Texts>(all: Texts, index: 0 | 1): Localized<Texts> => {
  if (Array.isArray(all)) {
    return all[index]
  }
  if (typeof all === 'function') {
    return ((...values: unknown[]) => all(...values)[index]) as Localized<Texts>
  }
  return Object.fromEntries(Object.entries(all as object).map(([name, value]) => [name, localize(value, index)])) as Localized<Texts>
}

export const texts = { en: localize(translations, 0), zh: localize(translations, 1) }
