import { capitalize } from './format.js'

type OwnerSentence = <Owner>(when: string, owners: readonly Owner[], isDestroyed: boolean) => readonly (string | Owner)[]

export const roomPageTexts = {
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
  broadcastTotals: (life: number) => [`Totals of broadcast ${life}`, `第 ${life} 次开播的合计`],
  noBroadcastTotals: ['The ledger has no totals for this broadcast.', '账本中没有这场直播的合计。'],
  coinsGoTo: ['Coins count toward', '金币计入'],
  longestOwner: ['Owned the room longest', '拥有房间时间最长'],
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
  pastViewDetail: ['Commands and the list of operations still apply to the room as it is now.', '命令按钮和操作列表仍针对房间的当前状态。'],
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
}
