import { describeConnectionFailure } from '#formats'
import { formatNumber, pluralize } from './format.js'

export const healthTexts = {
  health: {
    description: ['The status of this service and its dependencies.', '本服务及其所依赖组件的状态。'],
    healthy: ['Healthy', '运行正常'],
    running: ['Running', '正在运行'],
    unhealthy: ['Unhealthy', '运行异常'],
    warningSeparator: [', but ', '，但'],
    fatalSeparator: [': ', '：'],
    /** Each message completes the status headline, as in "Running, but callbacks are missing". */
    problems: {
      retention: ['retention is paused', '到期数据清理已暂停'],
      store: ['the event store cannot be read or written', '存储无法读写'],
      stopped: (name: string, reason: string) => [`${name} has stopped: ${reason}`, `${name} 已停止：${reason}`],
      vendor: (cause?: string) => [
        `the vendor is not responding${cause ? ` (${describeConnectionFailure(cause)})` : ''}`,
        `服务商没有响应${cause ? `（${describeConnectionFailure(cause, 'zh')}）` : ''}`,
      ],
      clock: (leadSeconds: number) => [
        `the clock is ${Math.abs(leadSeconds)} s ${leadSeconds > 0 ? 'ahead of' : 'behind'} the vendor’s. Synchronize it, because callbacks are rejected from 60 s`,
        `本机时钟比服务商${leadSeconds > 0 ? '快' : '慢'} ${Math.abs(leadSeconds)} 秒。请同步时间，相差达到 60 秒时回调会被拒绝`,
      ],
      drift: ['the vendor cannot find some rooms, and you need to review them', '有房间消失，需要您决定'],
      urgentStep: (title: string) => [`this needs attention: ${title}`, `有一项需要处理：${title}`],
      gap: (from: string, to: string) => [`callbacks may have been missed from ${from} to ${to}`, `${from} 至 ${to} 可能漏收了回调`],
      callbacks: ['callbacks are missing', '缺少回调'],
      silentInstance: (id: string, host: string, since: string) => [
        `instance ${id} on ${host} is silent, and may hold callbacks received since ${since}`,
        `${host} 上的实例 ${id} 已失联，其中可能留有 ${since} 以来收到的回调`,
      ],
      webhook: (name: string, since: string | null) => [
        since ? `webhook ${name} has been failing since ${since}` : `webhook ${name} is failing`,
        `Webhook ${name} ${since ? `自 ${since} 起` : ''}投递失败`,
      ],
      pausedWebhook: (name: string) => [`the service has paused webhook ${name}`, `服务已暂停 Webhook ${name}`],
      forwards: (count: number) => [
        `${pluralize(count, 'backend is', 'backends are')} not accepting forwarded callbacks`,
        `${formatNumber(count)} 个后端没有接收转发的回调`,
      ],
      checkpoint: (reason: string) => [`checkpoints are not being signed: ${reason}`, `检查点没有签名：${reason}`],
      sink: (reason: string) => [`checkpoints are not being copied: ${reason}`, `检查点没有复制：${reason}`],
      stream: (message: string) => [`a stream has a problem: ${message}`, `有事件流出现问题：${message}`],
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
    projections: { 'room-history': ['Room history', '房间历史'], 'owner-trail': ['Owner trail', '房主记录'] },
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
      discard: ['No, keep them live', '否，保持直播中'],
    },
    recordingProgress: (done: number, count: number) => [
      `${done.toLocaleString('en')} of ${pluralize(count, 'room', 'rooms')} recorded as destroyed`,
      `${formatNumber(count)} 个房间中，已记录 ${formatNumber(done)} 个`,
    ],
  },
  production: {
    title: ['Production checklist', '生产环境检查清单'],
    checks: {
      'settings-applied': ['Apply the changed settings', '应用已更改的设置'],
      'disk-space': ['Keep enough disk space free', '保留足够的磁盘空间'],
      'real-vendor': ['Connect to the real vendor', '连接真实的服务商'],
      'recent-backup': ['Back up the ledger every day', '每天备份账本'],
      'api-keys': ['Give each client its own API key', '为每个客户端分配单独的 API 密钥'],
      'oidc-permissions': ['Take permissions only from assigned roles', '仅根据已分配的角色授予权限'],
      'ledger-origin': ['Give the ledger a unique name', '为账本设置唯一的名称'],
      'checkpoint-sink': ['Copy checkpoints to external storage', '将检查点复制到外部存储'],
      'reason-required': ['Require a reason for commands', '要求命令说明原因'],
      'callbacks-signed': ['Require signed callbacks', '要求回调带有签名'],
      'callback-path-secret': ['Add a secret to the callback URL', '在回调 URL 中加入密钥'],
      'callback-senders': ['Restrict callbacks by IP address', '按 IP 地址限制回调'],
      'callback-probe': ['Test the callback URL during quiet periods', '在没有回调时自动测试回调地址'],
      'public-url-https': ['Serve over HTTPS', '启用 HTTPS'],
      'trusted-proxies': ['Configure trusted proxies', '配置可信代理'],
      'metrics-closed': ['Restrict access to metrics', '限制对指标的访问'],
      'store-password': ['Change the event store’s default password', '更改事件存储的默认密码'],
      'store-tls': ['Connect to the event store over TLS', '通过 TLS 连接事件存储'],
      'signing-key-apart': ['Store the signing key separately from the data', '将签名密钥与数据分开存放'],
    } as Readonly<Record<string, readonly string[]>>,
  },
  retentionPause: {
    causes: {
      restored: ['A restore could not carry over the legal holds', '恢复备份时未能保留法律保全'],
      'events-lost': ['The store has lost events, which may include legal holds', '存储丢失了事件，其中可能包含法律保全'],
      'scope-unconfirmed': ['The scope of retention needs your confirmation', '到期数据清理的范围需要您确认'],
      'log-unchecked': ['The log cannot be compared with its checkpoints yet', '暂时无法将日志与检查点比对'],
      'inbox-backlog': ['The inbox has a backlog', '收件箱中有积压的回调'],
      'rewrite-unfinished': ['An erasure or an earlier retention run is unfinished', '有抹除或上一次清理尚未完成'],
      'instance-silent': ['Another instance is silent or has a backlog', '另一个实例失联或有积压'],
      'clock-ahead': ['This server’s clock is more than an hour ahead', '本服务器的时钟快了一小时以上'],
    },
    continues: ['Expired data is kept meanwhile. Retention continues by itself afterward.', '在此期间到期数据会保留，之后清理将自动继续。'],
    checkHolds: [
      'Retention and erasures are paused. Place any missing legal holds first. Once retention resumes, it permanently deletes expired data. Then repeat the missing erasures, and resume each webhook that should still receive events.',
      '到期数据清理和抹除已暂停。请先补设缺失的法律保全。恢复清理后，到期数据将被永久删除。之后请重新执行缺失的抹除，并逐个恢复仍应接收事件的 Webhook。',
    ],
    checkScope: [
      'Once retention resumes, it also permanently deletes stored callbacks and the old broadcasts of room IDs that are still in use. To keep them, set RETENTION_SCOPE=rooms instead.',
      '恢复清理后，已存储的回调以及仍在使用的房间 ID 的旧直播也会被永久删除。如需保留，请改为设置 RETENTION_SCOPE=rooms。',
    ],
    resume: ['Resume retention', '恢复清理'],
  },
}
