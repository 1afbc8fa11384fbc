import { formatNumber, pluralize } from './format.js'

export const checklistTexts = {
  back: ['Back to Health', '返回运行状况'],
  remaining: (count: number) => [
    count === 0 ? 'All automatic checks passed' : `${pluralize(count, 'step', 'steps')} remaining`,
    count === 0 ? '所有自动检查均已通过' : `${formatNumber(count)} 项待办`,
  ],
  done: ['Done', '完成'],
  todo: ['To do', '待办'],
  urgent: ['Fix now', '立即处理'],
  manual: ['Check', '自查'],
  manualTitle: ['Check these yourself', '请自行确认'],
  manualDetail: ['The service cannot tell whether these steps are done.', '服务无法判断这些步骤是否已完成。'],
  manualChecks: {
    backups: {
      title: ['Schedule ledger backups', '定期备份账本'],
      detail: [
        'The vendor keeps no history. Run “room-ledger backup” daily and copy the result to another machine. Rehearse a restore.',
        '服务商不保存历史。请每天运行“room-ledger backup”，并把结果复制到另一台机器。请演练一次恢复。',
      ],
    },
    clock: {
      title: ['Turn on time synchronization', '启用时间同步'],
      detail: [
        'Run an NTP client on every machine. Callbacks are rejected once the clock is 60 s off.',
        '请在每台机器上运行 NTP 客户端。时钟相差达到 60 秒时，回调会被拒绝。',
      ],
    },
    onAir: {
      title: ['Decide whether to record time on air', '决定是否记录在麦时长'],
      detail: [
        'If you pay hosts by time on air, set LIVE_RECORD_ON_AIR=true before you launch. Earlier time cannot be recovered.',
        '如果按在麦时长结算，请在上线前设置 LIVE_RECORD_ON_AIR=true。此前的时长无法补录。',
      ],
    },
  },
  /** The descriptions of the checklist items. Only the Chinese text is needed here, because the service provides the English text. */
  details: {
    'disk-space': [undefined, '数据所在磁盘的可用空间不足：已擦除的数据可能无法从磁盘清除，磁盘写满后回调会丢失。请释放空间或扩容。'],
    'real-vendor': [undefined, 'LIVE_BASE_URL 没有指向服务商：由沙箱代替，其中的房间均为虚构。'],
    'recent-backup': [undefined, '最近 26 小时内没有已知的备份：请每天运行 room-ledger backup。'],
    'api-keys': [undefined, '正在使用试用密钥：请在 API_KEYS_FILE 中为每个客户端设置自己的密钥。'],
    'oidc-permissions': [
      undefined,
      'OIDC_PERMISSIONS_CLAIM 指向客户端请求的 scope，而控制台登录会请求 admin：如果身份提供方照单授予，所有用户都会成为管理员。请将其设为包含角色的声明。',
    ],
    'ledger-origin': [undefined, 'LEDGER_ORIGIN 仍是默认值：其他账本的检查点也使用这个名称。请在首次启动前选定自己的名称，之后不再更改。'],
    'checkpoint-sink': [
      undefined,
      'AUDIT_CHECKPOINT_SINK 没有设置，或位于数据目录中：能恢复或改动存储的人，也能改动其中的检查点。请把检查点复制到他们无法触及的地方。',
    ],
    'reason-required': [undefined, 'REQUIRE_REASON 为 false：没有原因的命令也会被接受，而审计员会问起原因。'],
    'callbacks-signed': [undefined, '没有设置 LIVE_CALLBACK_TOKEN：回调没有签名，任何知道地址的人都能发送虚假的事实。'],
    'callback-path-secret': [undefined, '没有设置 LIVE_CALLBACK_PATH_SECRET：泄露的签名在一分钟内仍可使用。'],
    'callback-senders': [undefined, '没有设置 LIVE_CALLBACK_ALLOWED_IPS：任何地址发来的回调都会被接受，而不仅是服务商的。'],
    'callback-probe': [undefined, '没有开启 LIVE_CALLBACK_PROBE：代理停止或证书过期时，可能看起来只是暂时没有回调。'],
    'public-url-https': [undefined, 'PUBLIC_URL 不是 https:// 地址：发给服务的内容，包括密钥，可能在途中被读取。'],
    'trusted-proxies': [undefined, '没有设置 TRUSTED_PROXIES：在 TLS 所需的代理之后，所有客户端会被当作同一个。'],
    'metrics-closed': [undefined, '没有设置 METRICS_SCOPE：任何能访问服务的人都能读取指标。'],
    'store-password': [undefined, 'EVENT_STORE_URL 使用 EventStoreDB 的初始密码：请在服务器和此处更改。'],
    'store-tls': [undefined, 'EVENT_STORE_URL 含有 tls=false：途中的任何人都能读取和改动账本。'],
    'signing-key-apart': [
      undefined,
      'AUDIT_SIGNING_KEY_FILE 在数据文件夹中：请在安全的地方保存一份副本。没有它，就无法再以本账本的名义签名。要完成此项，请将密钥移出 DATA_DIR，并将该变量设为新路径。',
    ],
  } as Readonly<Record<string, readonly (string | undefined)[]>>,
}
