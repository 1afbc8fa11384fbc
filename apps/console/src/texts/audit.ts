import { formatNumber, pluralize } from './format.js'

export const auditTexts = {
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
}
