import type { Fact, Request } from '#room'
import { formatNumber, pluralize } from './format.js'

export const auditTexts = {
  auditLinks: {
    event: ['Event', '事件'],
    noAnomalies: ['No anomalies need review.', '没有需要审核的异常。'],
    printableReport: ['Printable report', '可打印的报告'],
    unreviewedCount: (count: number) => [`${pluralize(count, 'anomaly', 'anomalies')} to review`, `${formatNumber(count)} 个异常待审核`],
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
    'outside-action': (who: string, action: string) => [
      `${who} ${action}, without being the owner and without a command.`,
      `${who} 并非房主，也没有对应的命令，却${action}。`,
    ],
    'owner-change-unreported': (from: string, to: string) => [
      `The owner changed from ${from} to ${to} without a callback.`,
      `房主从 ${from} 变为 ${to}，但没有收到回调。`,
    ],
    'owner-gap': (from: string, to: string) => [
      `The owner changed from ${from} to ${to}, but no callback reported the change.`,
      `房主从 ${from} 变为 ${to}，但没有回调上报该变更。`,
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
      `The vendor accepted “${operation}” by ${who} but probably did not apply it.`,
      `服务商接受了 ${who} 请求的“${operation}”，但很可能没有执行。`,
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
}
