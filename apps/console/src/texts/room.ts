import { formatNumber, pluralize } from './format.js'

export const roomTexts = {
  trail: {
    title: ['Owner trail', '房主记录'],
    broadcast: ['Broadcast', '第几次开播'],
    broadcastNumber: (life: number) => [`Broadcast ${life}`, `第 ${life} 次开播`],
    timeline: ['Owners over time', '各时段的房主'],
    unknownOwner: (owners: readonly string[]) => [`Unknown: ${owners.join(', ')}, or someone else`, `未知：${owners.join('、')} 或其他人`],
    earlierOwners: (count: number) => [pluralize(count, 'earlier owner', 'earlier owners'), `之前的 ${formatNumber(count)} 位房主`],
    allBroadcasts: ['All broadcasts', '全部场次'],
    handovers: (count: number) => [pluralize(count, 'handover', 'handovers'), `${formatNumber(count)} 次转让`],
    gaps: (count: number) => [
      `The owner trail has ${pluralize(count, 'gap', 'gaps')} between owners, because not every change was reported.`,
      `房主记录有 ${formatNumber(count)} 处断档：每处至少有一次变更没有收到回调。`,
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
    possible: ['Only possible', '仅为可能'],
    possibleDetail: ['The vendor accepted the command, but probably did not apply it.', '服务商接受了命令，但很可能没有执行。'],
    inferredDetail: ['The next change names this account as the previous owner.', '下一次变更称此账号为前任房主。'],
    recorded: ['recorded', '记录于'],
    okTime: ['the vendor accepted the command, but sent no callback', '服务商已接受命令，但未收到回调'],
    receiptTime: ['time is when the callback arrived', '以收到时间为准'],
  },
  history: {
    title: ['History', '历史'],
    refresh: ['Refresh (new events)', '刷新（有新事件）'],
    order: ['Sort order', '排序方式'],
    newestFirst: ['Last recorded first', '最近记录的在前'],
    oldestFirst: ['In recording order', '按记录顺序'],
    time: ['Time', '时间'],
    event: ['Event', '事件'],
    actor: ['Actor', '操作人'],
    afterDestroy: ['After the room was destroyed', '解散之后'],
    deleted: ['deleted', '已删除'],
    beforeErased: ['(the previous value was erased, and may be the same)', '（之前的值已抹除，可能与此相同）'],
    erasedFields: (fields: readonly string[]) => [
      `Later erased from this event: ${fields.join(', ')}`,
      `事后已从此事件中抹除：${fields.join('、')}`,
    ],
    superseded: ['(superseded by a newer value)', '（已被更新的值取代）'],
    recordedAfterNewer: ['(recorded after a newer report)', '（在较新的上报之后才记录）'],
    alreadyRecorded: ['This was already recorded when the callback arrived.', '回调到达时，账本已记录了这些内容。'],
    unreportedOwner: (owner: string) => [
      `${owner} owned the room in between, but that change was not reported.`,
      `其间 ${owner} 曾是房主，但该变更没有上报。`,
    ],
    eventCount: (count: number) => [pluralize(count, 'event', 'events'), `${formatNumber(count)} 个事件`],
    sender: ({
      command,
      receivedFrom,
      importedBy,
    }: {
      readonly command: string
      readonly receivedFrom: string
      readonly importedBy?: string
    }) =>
      receivedFrom === 'import'
        ? [
            `${command}, imported from a file${importedBy ? ` by ${importedBy}` : ''}`,
            `${command}，${importedBy ? `由 ${importedBy} ` : ''}从文件导入`,
          ]
        : [`${command}, sent by ${receivedFrom}`, `${command}，来自 ${receivedFrom}`],
  },
}
