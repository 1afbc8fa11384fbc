import { formatNumber, pluralize } from './format.js'

export const feedTexts = {
  feed: {
    description: ['The event stream that your integrations receive.', '您的集成系统所接收的事件流。'],
    live: ['Recent events', '最近的事件'],
    pause: ['Pause', '暂停'],
    resume: ['Resume', '继续'],
    paused: (count: number) => [`Paused, ${pluralize(count, 'event', 'events')} waiting`, `已暂停，${formatNumber(count)} 个事件等待显示`],
    waiting: ['No events yet. New events appear here as they are recorded.', '还没有事件。新事件记录后会显示在这里。'],
    searchHint: [
      "It has only recent events, and the search covers their words and JSON values. A room's History has the earlier events.",
      '此表只包含最近的事件，搜索范围是其显示的文字和 JSON 中的值。更早的事件见房间的“历史”。',
    ],
    recorded: ['Recorded', '记录时间'],
    type: ['Type', '类型'],
    schema: ['Schema', '数据格式'],
    consumers: ['Consumers', '消费者'],
    noConsumers: ['No consumers yet.', '还没有消费者。'],
    name: ['Name', '名称'],
    createdBy: ['Created by', '创建者'],
    lag: ['Lag', '积压'],
    behind: (count: number, atLeast: boolean) => [
      `${atLeast ? 'at least ' : ''}${pluralize(count, 'event', 'events')}`,
      `落后${atLeast ? '至少' : ''} ${formatNumber(count)} 个事件`,
    ],
    upToDate: ['Up to date', '已是最新'],
    actions: ['Actions', '操作'],
    seek: ['Set position', '设置位置'],
    seekTo: ['Continue from', '从何处继续'],
    seekEffect: [
      'Waiting events before this position are never delivered. Later events are delivered again.',
      '此位置之前等待中的事件将不再投递，之后的事件会重新投递。',
    ],
    ambiguousTime: (choices: readonly string[]) => [
      `This time occurred twice because clocks were set back. Add its offset: ${choices.join(' or ')}.`,
      `由于时钟回拨，此时间出现过两次。请加上时差：${choices.join(' 或 ')}。`,
    ],
    seekDetail: ['start, now, a cursor, or a time', 'start、now、游标或时间'],
    delete: ['Delete', '删除'],
    deleteDetail: (name: string) => [
      `Delete ${name}? Any client that uses this consumer will get an error and must register again.`,
      `删除 ${name}？使用它的程序会收到错误，需要重新登记。`,
    ],
    snippets: ['Code examples', '代码示例'],
    snippetsDetail: [
      'These examples use the filters above and read the API key from the API_KEY environment variable.',
      '这些示例使用上方的筛选条件，并从环境变量 API_KEY 读取 API 密钥。',
    ],
  },
}
