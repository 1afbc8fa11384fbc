import { formatNumber, pluralize } from './format.js'

export const auditListTexts = {
  printedScope: {
    period: (from: string, to: string) => [`From ${from} until ${to}`, `自 ${from} 至 ${to}`],
    ledger: (origin: string) => [`Ledger ${origin}`, `账本 ${origin}`],
  },
  ownerChanges: {
    title: ['Owner changes', '房主变更'],
    description: [
      'The owner changes that the ledger knows of, including those that it discovered without a callback.',
      '账本已知的房主变更，包括没有回调上报、由账本自行发现的变更。',
    ],
    account: ['Previous or new owner', '原房主或新房主'],
    previousOwner: ['Previous owner', '原房主'],
    initiator: ['Initiator', '发起方'],
    initiators: {
      owner: ['The previous owner', '原房主本人'],
      command: ['A command', '命令'],
      other: ['Another account', '其他账号'],
      system: ['The vendor', '服务商'],
      unknown: ['Unknown initiator', '发起方未知'],
    },
    lastKnown: ['Last known owner', '最后已知的房主'],
    unknownOwner: ['Unknown', '未知'],
    count: (count: number) => [pluralize(count, 'owner change', 'owner changes'), `${formatNumber(count)} 次房主变更`],
    searchHint: [
      'The search covers the changes that match the filters, except for their times.',
      '搜索范围是符合筛选条件的变更，不包括时间。',
    ],
    empty: [
      'No owner changes match these filters. People and accounts must match exactly, and a room needs its ID, not its name.',
      '没有符合筛选条件的房主变更。人员和账号须完全一致，房间须填写房间号而非名称。',
    ],
  },
  auditCommands: {
    title: ['Commands', '命令'],
    description: [
      'The commands that were sent through this service. For another program’s calls to the vendor, enter its admin account under People.',
      '通过本服务发送的命令。如需查看其他程序对服务商的调用，请在“人员”中输入其管理账号。',
    ],
    owner: ['Owner at that time', '当时的房主'],
    result: ['Result', '结果'],
    count: (count: number) => [pluralize(count, 'command', 'commands'), `${formatNumber(count)} 条命令`],
    searchHint: [
      'The search covers the commands that match the filters, except for their times.',
      '搜索范围是符合筛选条件的命令，不包括时间。',
    ],
    empty: [
      'No commands match these filters. People must match exactly, and a room needs its ID, not its name.',
      '没有符合筛选条件的命令。人员须完全一致，房间须填写房间号而非名称。',
    ],
    personHint: [
      '“Requested by” is an API key or a person who signed in. “On behalf of” is the person for whom it acted.',
      '“请求者”是 API 密钥或登录的用户，“所代表的用户”是由其代为发送命令的人。',
    ],
  },
  people: {
    title: ['People', '人员'],
    description: ['What one person did to rooms, at the vendor or through this service.', '某个人在服务商处或通过本服务对房间执行的操作。'],
    person: ['Person', '人员标识'],
    prompt: [
      'Enter a vendor account, the name or ID of a person who signed in, an API key’s ID, or the name for which commands were sent.',
      '请输入服务商账号、登录用户的名称或 ID、API 密钥 ID 或命令所代表的用户名。',
    ],
    activity: ['Activity', '操作记录'],
    newOwner: (account: string) => [`New owner: ${account}`, `新房主：${account}`],
    role: ['Acted', '操作方式'],
    roles: {
      actor: ['At the vendor', '在服务商处'],
      requester: ['With their own credential', '使用本人凭据'],
      'on-behalf-of': ['Through a key acting for them', '由密钥代为发送'],
    },
    count: (count: number) => [pluralize(count, 'action', 'actions'), `${formatNumber(count)} 次操作`],
    searchHint: [
      'The search covers this person’s actions in this period, except for their times.',
      '搜索范围是此人在该时段内的各项操作，不包括时间。',
    ],
    empty: ['No actions are recorded for this exact name in this period.', '该时段内没有与此名称完全匹配的操作记录。'],
    accessLogHint: [
      'Denied changes are included. Other audit and administration requests are listed separately.',
      '其中包括被拒绝的更改。其他审计和管理请求另行列出。',
    ],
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
      'Paste a checkpoint that the auditor has kept, so that their report can show what has changed since.',
      '粘贴审计方保存的检查点，其报告即可显示此后的变动。',
    ],
    changesOnly: ['Owner changes only', '仅房主变更'],
    oneBroadcast: (life: string) => [`Only broadcast ${life}`, `仅第 ${life} 次开播`],
    differences: {
      title: ['How the file differs from the lists', '文件与列表的差异'],
      ignoredFilter: (label: string, value: string) => [
        `Evidence cannot follow the filter “${label}: ${value}”. It also has the changes that others made.`,
        `证据包无法应用筛选条件“${label}：${value}”，因此也包含其他人所做的变更。`,
      ],
      wholeBroadcasts: (account: string) => [
        `It covers each broadcast that ${account} owned, including its changes between other accounts.`,
        `它涵盖 ${account} 担任过房主的每场直播，包括其中其他账号之间的变更。`,
      ],
      noTakedowns: ['It has no takedowns or other endings.', '它不包含关停记录及其他结束记录。'],
      earlierEvents: [
        'It has no events from before the period. If a broadcast began earlier, the report may not know its owner.',
        '它不包含所选时段之前的事件。如果直播开始得更早，报告中的房主可能显示为未知。',
      ],
    },
    ownerUnmatched: (account: string) => [
      `${account} matches no broadcast of this selection, so the file shows nothing about that account. Check the spelling, including capitals.`,
      `${account} 与所选范围内的任何直播都不匹配，因此文件中没有该账号的内容。请检查拼写及大小写。`,
    ],
    personalData: ['Personal data in this file', '此文件包含的个人数据'],
    changesData: [
      'For each owner change: the room ID, both owners’ accounts, the operator’s account, IP address, and platform, and any requester’s name and reason.',
      '每次房主变更的房间 ID、前后两位房主的账号、操作者的账号、IP 地址和平台，以及请求者的姓名和所填原因。',
    ],
    allEventsData: [
      'The same for every other event, and also room names, notices, metadata, admins, and each host’s broadcast times, viewer counts, and gift totals.',
      '其他所有事件的同类数据，以及房间名称、公告、元数据、管理员和每位主播的直播时间、观众人数与礼物总额。',
    ],
    wholeLedger: [
      'Without a room, an owner, or a period, the file has the whole ledger, including the access log, legal holds, who was on air, and viewers’ stored callbacks.',
      '如不指定房间、房主或时段，文件将包含整个账本，包括访问日志、法律保全、上麦记录和保存的观众回调。',
    ],
    download: ['Download evidence', '下载证据包'],
    preparing: ['Preparing the file', '正在生成文件'],
    fingerprint: ['Key fingerprint', '公钥指纹'],
    fingerprintHint: [
      'Give this to the auditor separately, for example by phone. A key inside the file proves nothing by itself.',
      '请通过电话等其他渠道告知审计方。文件内的公钥本身不能证明任何事情。',
    ],
    formerKey: ['Former key, adopted', '旧公钥，启用于'],
  },
}
