import { formatNumber, pluralize } from './format.js'

export const layoutTexts = {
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
    searchPlaceholder: ['Room, owner, or ID', '房间、房主或 ID'],
    accountSummary: (rooms: number) => [
      rooms === 0 ? 'account' : `account, owns ${pluralize(rooms, 'room', 'rooms')}`,
      rooms === 0 ? '账号' : `账号，现有 ${formatNumber(rooms)} 个房间`,
    ],
    noResults: ['No results', '没有结果'],
    sandboxDetail: [
      'The service is connected to a simulated vendor. All rooms are sample data.',
      '服务连接的是模拟服务商，所有房间均为示例数据。',
    ],
    overview: ['Overview', '概览'],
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
      ready: ['Healthy', '运行正常'],
      held: ['Action required', '需要处理'],
      callbacksMissing: ['Callbacks are missing', '缺少回调'],
      webhooksFailing: ['Webhooks are failing', 'Webhook 故障'],
      signingStopped: ['Signing has stopped', '签名已停止'],
      notReady: ['Unhealthy', '运行异常'],
      unreachable: ['Unreachable', '无法连接'],
    },
    unreachableSince: (at: string) => [`Unreachable since ${at}`, `自 ${at} 起无法连接`],
  },
  userMenu: {
    signedInAs: ['Signed in as', '当前登录'],
    apiDocs: ['API documentation', 'API 文档'],
    kinds: { apiKey: ['API key', 'API 密钥'], oidc: ['Account', '账号'] },
    sessionExpires: ['Session expires', '会话到期'],
    language: ['Language', '语言'],
    zone: ['Time zone', '时区'],
    localZone: (name: string) => [`Local (${name})`, `本机（${name}）`],
    signOut: ['Sign out', '退出登录'],
  },
}
