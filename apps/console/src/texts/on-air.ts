export const onAirTexts = {
  onAir: {
    title: ['On air', '在麦记录'],
    description: [
      'An account is on air while it has a seat and is online, even if it sends no audio or video.',
      '账号占用麦位且在线即为在麦，无论是否有音视频推流。',
    ],
    time: ['Time on air', '在麦时长'],
    timeline: ['Accounts on air over time', '各时段在麦的账号'],
    uncertainNote: [
      'Stripes mark the periods in which an account may have been on air. That time is not counted.',
      '斜线时段内该账号可能在麦，这段时间不计入时长。',
    ],
    account: ['Account', '账号'],
    seat: ['Seat', '麦位'],
    endedBy: ['Ended by', '结束原因'],
    endings: {
      'left-seat': ['Leaving the seat', '离开麦位'],
      offline: ['Going offline', '离线'],
      'room-ended': ['End of the broadcast', '直播结束'],
      reconciliation: ['A check with the vendor', '向服务商核对时发现'],
    },
    atTime: (at: string) => [`On air on ${at}:`, `${at} 在麦：`],
    nobody: ['nobody', '无人'],
    possibly: (account: string) => [`possibly ${account}`, `可能有 ${account}`],
    doubtful: [
      'Time on air may be wrong for some broadcasts. Check the marked ones before you pay.',
      '部分直播的在麦时长可能不准确，结算前请核对带标记的场次。',
    ],
    warnings: {
      'owner-never-seated': {
        title: ['owner not seated', '房主未上麦'],
        detail: [
          'An owner never took a seat. If they streamed through a bot, the time counts toward the bot’s account.',
          '房主从未上麦。如果通过机器人推流，时长会计入机器人的账号。',
        ],
      },
      'report-missing': {
        title: ['report missing', '缺少上报'],
        detail: [
          'A seat or presence report was lost, so time on air may be too long or too short.',
          '有麦位或在线状态的上报丢失，在麦时长可能偏多或偏少。',
        ],
      },
    },
    wholeBroadcast: ['whole broadcast', '全场'],
    includesCoHosting: ['Time on air includes co-hosting in other people’s rooms.', '在麦时长包含在他人房间连麦的时间。'],
    fileIncludesEveryone: [
      'The file also has each room’s time on air, which includes everyone in these broadcasts.',
      '文件中还有各房间的在麦时长，其中包含这些直播中的所有人。',
    ],
    listOfOwner: (owner: string) => [
      `Time on air is that of ${owner} in this period, also as a co-host. The total counts time in two rooms at once only once.`,
      `在麦时长为 ${owner} 在此时段内的时长，包含连麦。同时在两个房间的时间，合计中只计一次。`,
    ],
  },
}
