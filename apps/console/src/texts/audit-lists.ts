import { formatNumber, pluralize } from './format.js'

export const auditListTexts = {
  allTime: ['All time', '全部时间'],
  ownerChanges: {
    title: ['Owner changes', '房主变更'],
    description: [
      'Every change of owner in every room, including those that no callback reported.',
      '所有房间的每一次房主变更，包括没有回调上报的变更。',
    ],
    account: ['Previous or new owner', '原房主或新房主'],
    previousOwner: ['Previous owner', '原房主'],
    unknownOwner: ['Unknown', '未知'],
    count: (count: number) => [pluralize(count, 'owner change', 'owner changes'), `${formatNumber(count)} 次房主变更`],
    empty: ['No owner changes match these filters.', '没有符合筛选条件的房主变更。'],
  },
  people: {
    title: ['People', '人员'],
    description: ['What one person did to rooms, at the vendor or through this service.', '某个人在服务商处或通过本服务对房间执行的操作。'],
    person: ['Person', '人员标识'],
    prompt: [
      'Enter a vendor account, an API key’s ID, or the name for which commands were sent.',
      '请输入服务商账号、API 密钥 ID 或命令所代表的用户名。',
    ],
    activity: ['Activity', '操作记录'],
    role: ['Acted', '操作方式'],
    roles: {
      actor: ['At the vendor', '在服务商处'],
      requester: ['With their own credential', '使用本人凭据'],
      'on-behalf-of': ['Through a key acting for them', '由密钥代为发送'],
    },
    count: (count: number) => [pluralize(count, 'action', 'actions'), `${formatNumber(count)} 次操作`],
    empty: ['No actions are recorded for this exact name in this period.', '该时段内没有与此名称完全匹配的操作记录。'],
    accessLogHint: ['Audit and administration requests are listed separately.', '审计和管理请求另行列出。'],
    viewRequests: ['View those requests', '查看这些请求'],
  },
  evidenceDownload: {
    title: ['Evidence', '证据包'],
    description: [
      'One ZIP file for an outside auditor: the events, the public key, a checkpoint, the offline verifier, and instructions.',
      '提供给外部审计方的 ZIP 文件，包含事件、公钥、检查点、离线验证程序和说明。',
    ],
    earlierCheckpoint: ['Earlier checkpoint (optional)', '旧检查点（可选）'],
    earlierCheckpointHint: [
      'Paste a checkpoint that the auditor has kept, to prove that nothing it covers was changed.',
      '粘贴审计方保存的检查点，可证明它所涵盖的内容未被改动。',
    ],
    wholeLedger: [
      'Without a room or a period, the file has the whole ledger, including the access log and stored callbacks.',
      '如不指定房间或时段，文件将包含整个账本，包括访问日志和保存的回调。',
    ],
    download: ['Download evidence', '下载证据包'],
    preparing: ['Preparing the file', '正在生成文件'],
    open: ['Prepare evidence', '生成证据包'],
    fingerprint: ['Key fingerprint', '公钥指纹'],
    fingerprintHint: [
      'Give this to the auditor separately, for example by phone. A key inside the file proves nothing by itself.',
      '请通过电话等其他渠道告知审计方。文件内的公钥本身不能证明任何事情。',
    ],
    formerKey: ['Former key, adopted', '旧公钥，启用于'],
  },
}
