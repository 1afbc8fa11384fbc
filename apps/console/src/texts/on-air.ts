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
    wholeBroadcast: ['whole broadcast', '全场'],
    includesEveryone: ['Time on air includes everyone in these broadcasts.', '在麦时长包含这些直播中的所有人。'],
  },
}
