import { formatNumber, pluralize } from './format.js'

export const callbacksPageTexts = {
  callbacks: {
    description: ['The notifications that the vendor sends when a room changes.', '房间发生变化时，服务商发来的通知。'],
    callback: ['Callback', '回调'],
    waiting: ['Waiting for the first callback', '正在等待第一个回调'],
    waitingDetail: [
      'Callbacks appear here as they arrive. Enter this callback URL in the vendor’s settings:',
      '回调到达后会显示在这里。请在服务商处配置此回调 URL：',
    ],
    outages: {
      off: ['Callbacks are turned off at the vendor.', '服务商处没有开启回调。'],
      'other-address': ['The vendor sends callbacks to another URL.', '服务商把回调发往了另一个 URL。'],
      'other-path-secret': ['The vendor’s callback URL has another path secret.', '服务商处的回调 URL 使用了另一个路径密钥。'],
      'commands-missing': ['Some callback types are turned off at the vendor.', '服务商处有部分回调没有开启。'],
      unsigned: ['The vendor does not sign its callbacks.', '服务商没有为回调签名。'],
      'other-token': ['The vendor signs callbacks with another token.', '服务商使用了另一个令牌为回调签名。'],
      unreachable: [
        'Test callbacks do not reach the service. Check the proxy, its certificate, and DNS.',
        '测试回调无法到达服务。请检查代理、证书和 DNS。',
      ],
      rejecting: ['The service is rejecting correctly signed callbacks.', '服务正在拒收签名正确的回调。'],
      'callbacks-missing': ['Check the proxy, your firewalls, and the vendor’s status.', '请检查代理、防火墙和服务商的运行状态。'],
    },
    outageSince: ['Callbacks may have been missed since:', '可能漏收回调的起始时间：'],
    isolatedLoss: (count: number) => [
      `At least ${pluralize(count, 'callback', 'callbacks')} missing in the last hour`,
      `最近一小时至少缺少 ${formatNumber(count)} 个回调`,
    ],
    isolatedLossDetail: [
      'No outage is detected now. The checks have recorded the state of these rooms, but cannot tell when or by whom it changed. Last detected:',
      '目前没有发现中断。核对已记录这些房间的状态，但无法得知变更的时间和操作人。最近一次发现：',
    ],
    newRoomsNotCounted: ['The count leaves out rooms that a check found for the first time.', '此数量不包括核对时首次发现的房间。'],
    inboxBacklog: (count: number) => [
      `${pluralize(count, 'callback is', 'callbacks are')} waiting in the inbox`,
      `收件箱中有 ${formatNumber(count)} 个回调在等待`,
    ],
    inboxDetail: [
      'The inbox is safe on disk. Its callbacks appear in rooms and totals once the event store has taken them. Waiting since:',
      '收件箱已安全写入磁盘。事件存储接收这些回调后，它们才会体现在房间和合计中。最早收到于：',
    ],
    callbackUrl: ['Callback URL', '回调 URL'],
    lastReceived: ['Last received', '最近收到'],
    recent: (count: number) => [`Recent callbacks (${formatNumber(count)})`, `最近的回调（${formatNumber(count)} 个）`],
    lastHour: ['Last hour', '最近一小时'],
    recentCounts: (lastFiveMinutes: number, lastHour: number) => [
      `${pluralize(lastHour, 'callback', 'callbacks')} in the last hour (${formatNumber(lastFiveMinutes)} in the last 5 minutes)`,
      `最近一小时收到 ${formatNumber(lastHour)} 个回调（最近 5 分钟 ${formatNumber(lastFiveMinutes)} 个）`,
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
      inbox: ['Sent to inbox', '已存入收件箱'],
      quarantined: ['Quarantined', '已隔离'],
      refused: ['Rejected', '已拒绝'],
      failed: ['Failed', '失败'],
    },
    unseenTypes: ['Callback types not seen yet', '尚未出现的回调类型'],
    notReceivedSince: (startedAt: string) => [
      `Not received since the service started on ${startedAt}.`,
      `自服务于 ${startedAt} 启动以来未收到。`,
    ],
    notReceivedDetail: [
      'Rare callback types are normal here. If you expected one in that time, check that it is enabled in the vendor’s settings.',
      '少见的回调类型出现在这里是正常的。如果这段时间内本应收到，请检查是否已在服务商处开启。',
    ],
    rejections: ['Rejected callbacks', '被拒绝的回调'],
    rejectionsDetail: (startedAt: string) => [
      `The latest rejections since the service started on ${startedAt}.`,
      `自服务于 ${startedAt} 启动以来最近被拒绝的回调。`,
    ],
    sender: ['Sender', '发送方'],
    quarantine: ['Quarantine', '隔离区'],
    quarantineDetail: [
      'The ledger did not recognize these callbacks. They are stored so that you can replay them after an upgrade.',
      '账本无法识别这些回调。它们已被保存，升级后可以重放。',
    ],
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
}
