export const anomaliesPageTexts = {
  reviewLog: {
    title: (roomId: string | undefined) => [
      `Every review${roomId ? ` of ${roomId}` : ''}, also of anomalies that were explained later`,
      `${roomId ? `${roomId} 的` : ''}全部审核，包括后来已得到解释的异常`,
    ],
    table: ['Reviews', '审核记录'],
    empty: ['No reviews yet.', '还没有审核。'],
    truncated: (count: number) => [
      `These are the oldest ${count}. Enter a room ID to find others.`,
      `这里只有最早的 ${count} 条。请输入房间号以查找其他审核。`,
    ],
  },
  anomalies: {
    'outside-action': {
      title: ['Outside action', '外部操作'],
      detail: [
        'An account transferred or ended a room that it did not own, and no command explains it. If it is your own backend, list it in TRUSTED_OPERATORS.',
        '某个账号转让或结束了不属于它的房间，且没有对应的命令。如果是您自己的业务后台，请将其加入 TRUSTED_OPERATORS。',
      ],
    },
    'owner-change-unreported': {
      title: ['Unreported owner change', '未上报的房主变更'],
      detail: [
        'A check with the vendor found a different owner. No callback reported the change, and it was not requested through this service.',
        '向服务商核对时发现房主已变。没有回调报告此变更，也无人通过本服务请求过。',
      ],
    },
    'owner-gap': {
      title: ['Gap in the owner trail', '房主记录有断档'],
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
      title: ['Accepted but probably not applied', '已接受但很可能未执行'],
      detail: ['The vendor returned OK but probably did not apply the change.', '服务商返回了 OK，但很可能没有执行变更。'],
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
