import { formatNumber, pluralize } from './format.js'

export const privacyTexts = {
  legalHolds: {
    title: ['Legal holds', '法律保全'],
    description: [
      'A hold keeps the records of a room or an account from being erased or expiring.',
      '保全期间，房间或账号的记录不会被抹除，也不会过期。',
    ],
    empty: ['No legal holds', '没有法律保全'],
    place: ['Place hold', '设置保全'],
    covers: ['Applies to', '保全对象'],
    kinds: { roomId: ['Room', '房间'], account: ['Account', '账号'] },
    details: {
      roomId: ['The hold covers all of the room’s events, including future ones.', '保全涵盖该房间的所有事件，包括今后的事件。'],
      account: [
        'The hold covers the rooms or the broadcasts in which an event names the account, including future ones.',
        '保全涵盖有事件涉及该账号的房间或直播，包括今后的记录。',
      ],
    },
    scopes: { rooms: ['The whole history of its rooms', '所涉房间的全部历史'], broadcasts: ['Only its broadcasts', '仅限所涉直播'] },
    roomCount: (rooms: number) => [pluralize(rooms, 'room', 'rooms'), `${formatNumber(rooms)} 个房间`],
    size: (broadcasts: number, rooms: number) => [
      `${pluralize(broadcasts, 'broadcast', 'broadcasts')} in ${pluralize(rooms, 'room', 'rooms')}`,
      `${formatNumber(rooms)} 个房间中的 ${formatNumber(broadcasts)} 场直播`,
    ],
    matchesNothing: ['Matches nothing yet', '尚无匹配记录'],
    checkId: ['Nothing matches yet. Check the spelling.', '尚无匹配记录，请检查拼写。'],
    placed: ['Placed', '设置时间'],
    statuses: { true: ['Active', '生效中'], false: ['Released', '已解除'] },
    release: ['Release', '解除'],
    alreadyReleased: ['This hold had already been released', '此保全已被解除'],
    alreadyReleasedDetail: (by: string, at: string) => [
      `${by} released it on ${at}. Your reason was not recorded.`,
      `${by} 已于 ${at} 解除。您填写的原因未被记录。`,
    ],
    coversAccount: ['A legal hold covers this account, so it cannot be erased', '此账号处于法律保全中，无法抹除'],
    releaseTitle: ['Release hold', '解除保全'],
    releaseDetail: (subject: string) => [
      `Unless another hold covers them, the records of ${subject} can then be erased, and retention may delete them permanently.`,
      `解除后，如无其他保全，${subject} 的记录即可被抹除，也可能被保留策略永久删除。`,
    ],
    blocksErasure: ['A legal hold prevents this erasure', '法律保全阻止了此次抹除'],
    blocksErasureDetail: [
      'Nothing was changed. The account can be erased after these holds are released.',
      '没有任何改动。解除相关保全后才能抹除此账号。',
    ],
    onlyBlocking: ['This list has only the holds that block an erasure', '此列表只显示阻止抹除的保全'],
    showAll: ['Show all holds', '显示全部保全'],
    viewBlocking: (count: number) => [`View ${pluralize(count, 'hold', 'holds')}`, `查看 ${formatNumber(count)} 项保全`],
  },
  erasures: {
    title: ['Erasures', '抹除记录'],
    description: [
      'The ledger records each erasure, but not whose account it was. To erase an account, open its page.',
      '账本会记录每次抹除，但不记录被抹除的是哪个账号。如需抹除账号，请打开该账号的页面。',
    ],
    empty: ['No accounts have been erased', '还没有抹除过账号'],
    id: ['Erasure ID', '抹除 ID'],
    statuses: { running: ['Running', '进行中'], done: ['Done', '已完成'], unmatched: ['Nothing matched', '没有匹配的记录'] },
    extent: ['Affected', '涉及范围'],
    counts: (events: number, rooms: number) => [
      `${pluralize(events, 'event', 'events')} in ${pluralize(rooms, 'room', 'rooms')}`,
      `${formatNumber(rooms)} 个房间中的 ${formatNumber(events)} 个事件`,
    ],
    keptMentions: ['Mentions kept', '保留的提及'],
    receipt: ['Erasure receipt', '抹除回执'],
    viewReceipt: ['View receipt', '查看回执'],
    downloadReceipt: ['Download receipt', '下载回执'],
    phases: {
      waiting: ['Waiting to start', '等待开始'],
      rewriting: ['Rewriting events', '正在改写事件'],
      indexing: ['Updating the indexes', '正在更新索引'],
      recording: ['Recording the erasure', '正在记录此次抹除'],
      compacting: ['Removing old data from disk', '正在从磁盘清除旧数据'],
    },
    seeOperatorSteps: [
      'Ask the operator to complete the technical steps that the console lists with this receipt.',
      '请运维人员完成控制台中随本回执列出的技术步骤。',
    ],
    yourSteps: ['What you still need to do', '您还需要完成的事项'],
    steps: {
      vendor: [
        'Delete the account at the vendor and in your own systems. Otherwise, a new callback records it again.',
        '在服务商处和您自己的系统中删除此账号，否则新的回调会再次记录它。',
      ],
      list: [
        'Add the account and the erasure ID to a list that you keep outside the ledger. If the ledger is ever lost and restored from a backup, that list tells you whom to erase again.',
        '把账号和抹除 ID 记入账本之外的名单。如果账本丢失后从备份恢复，需要按这份名单再次抹除。',
      ],
    },
    similarAccounts: ['Similar accounts that will not be erased', '不会被抹除的相似账号'],
    similarAccountsDetail: ['If one of these belongs to the same person, erase it separately.', '如果其中有账号属于同一个人，请另行抹除。'],
  },
}
