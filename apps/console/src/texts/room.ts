import { capitalize, formatNumber, pluralize } from './format.js'

type OwnerSentence = <Owner>(when: string, owners: readonly Owner[], isDestroyed: boolean) => readonly (string | Owner)[]

export const roomTexts = {
  room: {
    beingCreated: ['The room appears when the vendor has confirmed it', '服务商确认后，房间将显示在这里'],
    notFound: ['Room not found in the ledger', '账本中没有这个房间'],
    notFoundDetail: [
      'Rooms appear when the vendor reports them. If this room was created before the ledger was set up, an administrator can add it with “Check with the vendor”.',
      '服务商上报后房间才会出现。在启用账本之前就存在的房间，由管理员向服务商核对后加入。',
    ],
    notYetKnown: ['This room was not yet known at that time', '当时尚不知道这个房间'],
    firstEventOccurred: (at: string) => [`Its first event occurred on ${at}.`, `它的第一个事件发生在 ${at}。`],
    noEventsRecorded: ['None of its events had been recorded yet.', '当时还没有记录它的任何事件。'],
    goToFirstEvent: ['Go to first event', '前往第一个事件'],
    destroyed: ['Destroyed', '解散时间'],
    destroyedPrefix: ['Destroyed', '解散于'],
    becameOwnerPrefix: ['Became owner', '接任时间：'],
    cause: ['Cause', '原因'],
    destroyCauses: {
      DestroyByUser: ['Ended by a person or a command', '由用户或命令解散'],
      DestroyBySystem: ['Closed by the vendor after an idle period', '闲置后由服务商自动解散'],
    },
    details: ['All properties', '全部属性'],
    currentState: ['Current state', '当前状态'],
    pastState: ['State at the selected time', '所选时间的状态'],
    stateOfOtherBroadcast: (life: number, selectedLife: number) => [
      `This state belongs to broadcast ${life}. You have selected broadcast ${selectedLife} below.`,
      `此状态属于第 ${life} 次开播。下方选择的是第 ${selectedLife} 次开播。`,
    ],
    lastReported: ['Last vendor report', '服务商最近上报'],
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
    knownAt: ['Known at', '记录截至'],
    viewEarlier: ['View an earlier time…', '查看过去的状态…'],
    pointInTimeHint: [
      '“At” shows the room at an earlier time. “Known at” hides events that were recorded later.',
      '“时间点”显示房间过去的状态，“记录截至”排除之后才记录的事件。',
    ],
    pastView: ['You are viewing this room at an earlier time', '您正在查看此房间过去的状态'],
    pastViewDetail: [
      'Commands and the list of operations still apply to the room as it is now.',
      '命令按钮和操作列表仍针对房间的当前状态。',
    ],
    now: ['Now', '现在'],
    show: ['Show', '显示'],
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
