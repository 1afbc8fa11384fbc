import type { Fact, Request } from '#room'
import { auditListTexts } from './audit-lists.js'
import { formatNumber, pluralize } from './format.js'

export const auditTexts = {
  ...auditListTexts,
  audit: {
    integrity: ['Ledger integrity', '账本完整性'],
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
    description: ['Look up past owners, review anomalies, and verify the ledger.', '查询历任房主、审核异常并验证账本。'],
    tabs: { lookup: ['Look up and verify', '查询与验证'], integrity: ['Integrity', '完整性'] },
    ownerLookup: ['Owner lookup', '查询房主'],
    ownedRoom: (owner: string, room: string, at: string) => [`${owner} owned ${room} on ${at}`, `${at}，${room} 的房主是 ${owner}`],
    ownerUnknown: (room: string, at: string) => [`The owner of ${room} on ${at} is unknown`, `${at}，${room} 的房主未知`],
    noOwner: (room: string, at: string) => [`${room} had no known owner on ${at}`, `${at}，${room} 没有已知的房主`],
    importedEvidence: [
      'This result rests on events from a file, so it is only as trustworthy as that import.',
      '此结果依据的事件来自导入的文件，其可信度取决于该文件。',
    ],
    copyStatement: ['Copy statement', '复制结论'],
    recordedLater: [
      'This owner was not yet known at that time. The evidence was recorded later.',
      '当时账本尚不知道这位房主，相关依据是之后才记录的。',
    ],
    changedLater: ['Events that were recorded later changed this result', '之后记录的事件改变了此结果'],
    ownerKnownThen: (owner: string) => [`At that time, the ledger showed ${owner} as the owner.`, `当时账本显示的房主是 ${owner}。`],
    download: {
      key: ['Download key', '下载公钥'],
      checkpoint: ['Download checkpoint', '下载检查点'],
      verifier: ['Download verifier', '下载验证程序'],
    },
    chooseExport: ['Drop an evidence ZIP file or an export here, or click to choose a file', '将证据包或导出文件拖到此处，或点击选择文件'],
    offline: ['Verify without this service', '不依赖本服务进行验证'],
    separateFiles: ['Separate files', '单独的文件'],
    offlineDetails: {
      key: ['Use it to verify the signatures on checkpoints and exports.', '用于验证检查点和导出文件的签名。'],
      checkpoint: [
        'Store a copy outside this service, to prove later that no events were changed.',
        '请在本服务之外保存一份副本，日后可证明事件未被改动。',
      ],
      verifier: [
        'A single HTML file that verifies an export in any browser, without a network.',
        '单个网页，可在任何浏览器中离线验证导出文件。',
      ],
    },
    intact: ['The ledger is intact', '账本完好无损'],
    signatureValid: ['The latest checkpoint has a valid signature', '最新检查点的签名有效'],
    showRoutine: ['Show routine handovers and actions', '显示常规转让和操作'],
    namedBefore: ['Previously an owner or admin', '此前已是房主或管理员'],
    viewEvent: ['View event', '查看事件'],
    earlierEvent: ['Earlier event', '之前的事件'],
    noAccesses: ['No requests match these filters.', '没有符合条件的请求。'],
    accessLogHint: ['Select “Show” to load the log.', '点击“显示”以加载日志。'],
    dateAndTime: ['Date and time', '日期和时间'],
    find: ['Find', '查询'],
    timeZoneHint: (zone: string) => [`Times are in ${zone}`, `时区：${zone}`],
    viewRoom: ['View room details', '查看房间详情'],
    printableReport: ['Printable report', '可打印的报告'],
    publicKey: ['Public key (default: this ledger’s key)', '公钥（不填则为本账本的公钥）'],
    event: ['Event', '事件'],
    anomalies: ['Anomalies', '异常'],
    noAnomalies: ['No anomalies need review.', '没有需要审核的异常。'],
    noMatch: ['No anomalies match these filters.', '没有符合筛选条件的异常。'],
    kind: ['Type', '类型'],
    detected: ['Detected', '发现时间'],
    reviewed: { false: ['Not reviewed', '未审核'], true: ['Reviewed', '已审核'] },
    reviewStatus: ['Review status', '审核状态'],
    select: ['Select', '选择'],
    selectAll: (count: number) => [`Select all ${formatNumber(count)}`, `全选（${formatNumber(count)} 个）`],
    note: ['Review note', '审核说明'],
    markReviewed: (count: number) => [
      count > 1 ? `Mark ${formatNumber(count)} as reviewed` : 'Mark as reviewed',
      count > 1 ? `将 ${formatNumber(count)} 个标记为已审核` : '标记为已审核',
    ],
    unreviewedCount: (count: number) => [`${pluralize(count, 'anomaly', 'anomalies')} to review`, `${formatNumber(count)} 个异常待审核`],
    accessLog: ['Access log', '访问日志'],
    accessLogDetail: [
      'Shows who read audit data and who acted as an administrator. Viewing this log is also recorded.',
      '谁查阅过审计内容、谁以管理员身份操作过。您的查阅也会被记录。',
    ],
    accessLogLimits: [
      'Ordinary reads of a room, its history, or its owner trail are not logged. A search by room finds only requests that name it, not lists and downloads of a period that contain it.',
      '对房间、房间历史和房主记录的普通读取不会记入日志。按房间查询只能找到指明该房间的请求，不包括含有该房间的时段列表和下载。',
    ],
    show: ['Show', '显示'],
    request: ['Request', '请求'],
    /** Descriptions of the most common requests in the access log. Any other request is shown only by its route. */
    calls: {
      'GET /v1/audit/owner': ['Looked up an owner', '查询了房主'],
      'GET /v1/audit/owner-changes': ['Listed owner changes', '查看了房主变更'],
      'GET /v1/audit/activity': ['Listed a person’s activity', '查看了人员的操作记录'],
      'GET /v1/audit/evidence': ['Downloaded evidence', '下载了证据包'],
      'POST /v1/retention/resume': ['Resumed retention', '恢复了到期数据清理'],
      'GET /v1/legal-holds': ['Listed legal holds', '查看了法律保全'],
      'POST /v1/legal-holds': ['Placed or previewed a legal hold', '设置或预览了法律保全'],
      'POST /v1/legal-holds/{holdId}/release': ['Released a legal hold', '解除了法律保全'],
      'GET /v1/audit/report': ['Opened a printable report', '打开了可打印的报告'],
      'GET /v1/audit/export': ['Exported events', '导出了事件'],
      'GET /v1/audit/events/{eventId}': ['Viewed an event', '查看了事件'],
      'GET /v1/audit/access-log': ['Viewed the access log', '查看了访问日志'],
      'GET /v1/audit/anomalies': ['Listed anomalies', '查看了异常列表'],
      'POST /v1/audit/anomalies/reviews': ['Reviewed anomalies', '审核了异常'],
      'POST /v1/audit/anomalies/{eventId}/reviews': ['Reviewed an anomaly', '审核了异常'],
      'GET /v1/audit/restores': ['Listed restores', '查看了恢复记录'],
      'POST /v1/audit/restores': ['Acknowledged a restore', '确认了恢复'],
      'POST /v1/erasures': ['Requested or previewed an erasure', '请求或预览了抹除'],
      'GET /v1/erasures': ['Listed erasures', '查看了抹除记录'],
      'POST /v1/rooms/{roomId}/reconcile': ['Checked a room with the vendor', '向服务商核对了房间'],
      'POST /v1/callbacks/import': ['Imported callbacks', '导入了回调'],
      'GET /v1/quarantine': ['Listed quarantined callbacks', '查看了被隔离的回调'],
      'POST /v1/quarantine/{eventId}/replay': ['Replayed a callback', '重放了回调'],
      'POST /v1/drift': ['Resolved missing rooms', '处理了消失的房间'],
      'GET /v1/keys': ['Listed API keys', '查看了 API 密钥'],
    } as Readonly<Record<string, readonly string[]>>,
    denied: ['Denied', '被拒绝'],
  },
  restores: {
    signingStopped: ['Checkpoint signing has stopped', '检查点签名已停止'],
    explanation: [
      'The ledger is missing events that were already signed, as happens after a backup is restored. If that was intended, an administrator must acknowledge the restore to resume signing.',
      '账本缺少此前已签名的事件，恢复备份后通常如此。如果确属有意恢复，需要管理员确认此次恢复，签名才会继续。',
    ],
    acknowledge: ['Acknowledge restore', '确认恢复'],
    acknowledgeDetail: [
      'Signing resumes. Your name, the reason, and the lost checkpoint are recorded permanently and appear in every export. Do not continue unless you know why events are missing.',
      '签名将继续。您的身份、原因和丢失的检查点会被永久记录，并出现在每个导出文件中。如果不清楚事件为何缺失，请不要继续。',
    ],
    title: ['Restores', '恢复记录'],
    description: ['Each of these restores lost events that had been signed.', '以下每次恢复都丢失了已签名的事件。'],
    acknowledgedBy: (who: string) => [`Acknowledged by ${who}.`, `由 ${who} 确认。`],
    lostCheckpoint: (size: number) => [
      `The ledger no longer matches a checkpoint that covered ${pluralize(size, 'event', 'events')}.`,
      `账本不再延续包含 ${formatNumber(size)} 个事件的检查点。`,
    ],
    sinceLastVisit: (who: string, at: string) => [`${who} acknowledged a restore on ${at}.`, `${who} 于 ${at} 确认了一次恢复。`],
    trustCurrent: ['Trust the current checkpoint', '信任当前检查点'],
  },
  /** A one-sentence summary for each kind of anomaly. `who` is the actor's name, and `action` is a phrase from `actions` below. */
  anomalySummaries: {
    'owner-change-unreported': (from: string, to: string) => [
      `The owner changed from ${from} to ${to} without a callback.`,
      `房主从 ${from} 变为 ${to}，但没有收到回调。`,
    ],
    'owner-gap': (from: string, to: string) => [
      `The owner changed from ${from} to ${to}, but the vendor did not report the change.`,
      `房主从 ${from} 变为 ${to}，但服务商没有上报该变更。`,
    ],
    'late-callback': (event: string, delay: string) => [
      `The callback for “${event}” arrived ${delay} late.`,
      `“${event}”的回调迟到了 ${delay}。`,
    ],
    'changed-after-destroy': (who: string, action: string, at: string) => [
      `${who} ${action}, although the room was destroyed on ${at}.`,
      `房间已于 ${at} 解散，此后 ${who} 仍${action}。`,
    ],
    'confirmed-by-reconciliation': (who: string, operation: string) => [
      `“${operation}” by ${who} took effect, but no callback reported it.`,
      `${who} 请求的“${operation}”已生效，但没有收到回调。`,
    ],
    'accepted-but-not-done': (who: string, operation: string) => [
      `The vendor accepted “${operation}” by ${who} but did not apply it.`,
      `服务商接受了 ${who} 请求的“${operation}”，但没有执行。`,
    ],
    'operator-new-to-room': (who: string, action: string) => [
      `${who} ${action}. This was their first action in this room.`,
      `${who} 首次在此房间操作：${action}。`,
    ],
    'implausible-time': (event: string, at: string) => [
      `The vendor reported “${event}” with an implausible time: ${at}.`,
      `服务商给“${event}”标注的时间是 ${at}。`,
    ],
    'events-missing': (count: number) => [
      `The event store is missing ${pluralize(count, 'event', 'events')} for this room.`,
      `事件存储中缺少此房间的 ${formatNumber(count)} 个事件。`,
    ],
    handover: (from: string, to: string) => [`${from} handed their own room over to ${to}.`, `${from} 把自己的房间转让给了 ${to}。`],
    madeOwner: (owner: string) => [`made ${owner} the owner`, `把房主变更为 ${owner}`],
    actions: {
      RoomCreated: ['created the room', '创建了房间'],
      RoomUpdated: ['updated the room', '更新了房间'],
      OwnerChanged: ['changed the owner', '变更了房主'],
      RoomDestroyed: ['destroyed the room', '解散了房间'],
      RoomMetadataSet: ['set metadata', '设置了元数据'],
      RoomMetadataDeleted: ['deleted metadata', '删除了元数据'],
      RoomAdminsChanged: ['changed the admins', '变更了管理员'],
      RoomObserved: ['reported that the room exists', '报告房间存在'],
      RoomCreationRequested: ['asked to create the room', '请求创建房间'],
      RoomUpdateRequested: ['asked to update the room', '请求更新房间'],
      OwnerChangeRequested: ['asked to change the owner', '请求变更房主'],
      RoomDestructionRequested: ['asked to destroy the room', '请求解散房间'],
    } satisfies Record<(Fact | Request)['type'], string[]> as Readonly<Record<string, readonly string[]>>,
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
        'The owner changed, but no earlier event shows the previous owner taking over the room.',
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
