import { describeConnectionFailure } from '#formats'

/** An attempt's `answer` is an HTTP status, a text that ends with Node's error code, or a text without a code, as after a timeout. */
const translateAnswer = (answer: string): string => {
  const [code] = /^\d+$|\b[A-Z][A-Z\d_]{4,}$/.exec(answer) ?? []
  return code ? describeConnectionFailure(code, 'zh') : '没有按时收到响应'
}

export const webhooksPageTexts = {
  webhooks: {
    description: ['Send signed events to your own systems as they are recorded.', '在事件记录后，把带签名的事件发送到您自己的系统。'],
    empty: ['No webhooks yet.', '还没有 Webhook。'],
    create: ['Create webhook', '创建 Webhook'],
    createdTitle: ['Webhook', 'Webhook'],
    alreadyExists: ['This webhook already exists with the same settings.', '此 Webhook 已存在，且设置相同。'],
    url: ['Endpoint URL', '接收端 URL'],
    from: ['Start from', '从何处开始'],
    batch: ['Events per delivery (1 to 500)', '每次投递的事件数（1 到 500）'],
    types: ['Event types (default: all)', '事件类型（不选则为全部）'],
    states: { active: ['Active', '运行中'], paused: ['Paused', '已暂停'], failed: ['Failed', '已失败'] },
    stateDetails: {
      active: ['Events are being sent', '正在发送事件'],
      failing: ['Deliveries are failing, and are being retried.', '投递失败，正在重试。'],
      paused: ['Paused. Events wait until you resume it.', '已暂停。恢复之前，事件会一直等待。'],
      failed: ['Stopped after failures. Events wait until you resume it.', '因投递失败而停止。恢复之前，事件会一直等待。'],
    },
    answer: (answer: string) => [answer, translateAnswer(answer)],
    stopCauses: {
      failed: ['Deliveries failed for three days.', '投递已连续失败三天。'],
      gone: ['The receiver responded with 410 Gone.', '接收端返回了 410 Gone。'],
      'access-lost': ['A credential that it depends on had lost its access.', '它所依赖的凭据曾失去访问权限。'],
      'change-lost': [
        'The ledger may have lost a later change to this webhook, such as its deletion.',
        '账本可能丢失了此 Webhook 之后的变更，例如删除。',
      ],
    },
    shownUrl: ['Sends to', '发送到'],
    shownTypes: ['Event types', '事件类型'],
    shownBatch: ['Events per delivery', '每次投递的事件数'],
    nameRule: [
      'Use only letters, digits, dots, hyphens, and underscores. The name cannot be . or ..',
      '只能使用英文字母、数字、句点、连字符和下划线。名称不能是 . 或 ..',
    ],
    keyRemoved: (id: string) => [
      `It depends on the API key ${id}, which has lost its access or has a new secret. Resume the webhook if its receiver is yours, and delete it if not.`,
      `它依赖的 API 密钥 ${id} 已失去访问权限或已轮换。如果接收方属于您，请恢复此 Webhook；否则请将其删除。`,
    ],
    absentUser: (id: string) => [
      `It depends on the user ${id}, who has not signed in for a long time. To take their place, pause and resume the webhook. Their authorization lasts until`,
      `它依赖的用户 ${id} 已长期未登录。如需接替该用户，请暂停并恢复此 Webhook。其授权截止时间为`,
    ],
    failing: ['Failing', '投递失败'],
    failingSince: ['Failing since', '开始失败的时间'],
    nextAttempt: ['Next attempt', '下次尝试'],
    lastResponse: ['Last response', '最近的响应'],
    attemptEvents: (count: number) => (count > 1 ? [`${count} events, starting with`, `${count} 个事件，首个为`] : ['Event', '事件']),
    recentResponses: ['Recent responses', '最近的响应'],
    changeUrl: ['Move to a new URL', '迁移到新的 URL'],
    moveDetail: [
      'The webhook keeps its pending events and its secret. Deliveries resume at once, even if it is paused or has failed.',
      'Webhook 会保留等待中的事件和密钥。即使它已暂停或已失败，投递也会立即恢复。',
    ],
    newUrl: ['New URL', '新的 URL'],
    move: ['Move webhook', '迁移 Webhook'],
    moved: (url: string) => [`Events are now sent to ${url}`, `事件现在发送到 ${url}`],
    movedHeaders: ['Headers for the new receiver (optional)', '发给新接收端的请求头（可选）'],
    moveHeadersDetail: [
      'The current headers stay only if the scheme, host, and port are the same. For any other URL, enter its headers, or choose to send none.',
      '只有协议、主机和端口都不变时，才会保留当前的请求头。迁移到其他 URL 时，请填写新的请求头，或选择不发送。',
    ],
    dropHeaders: ['Drop the current headers', '不再发送当前的请求头'],
    headers: ['Headers', '请求头'],
    optionalHeaders: ['Headers, one per line (optional)', '请求头，每行一个（可选）'],
    newHeaders: ['New headers, one per line', '新的请求头，每行一个'],
    headerNames: (names: string) => [`Each delivery has these headers: ${names}`, `每次投递都带有这些请求头：${names}`],
    noHeaders: ['Deliveries have only the standard headers.', '投递只带有标准请求头。'],
    headersDetail: [
      'For a receiver that needs a token. New headers replace all current ones, and their values are never shown again.',
      '用于需要令牌的接收端。新的请求头会替换现有的全部请求头，其值不会再次显示。',
    ],
    replaceHeaders: ['Replace headers', '替换请求头'],
    removeHeaders: ['Remove headers', '移除请求头'],
    removeHeadersWarning: (names: string) => [
      `Deliveries will lose these headers, and their values cannot be recovered: ${names}`,
      `投递将不再带有这些请求头，其值无法找回：${names}`,
    ],
    confirmRemoveHeaders: ['Yes, remove them', '确认移除'],
    headersSaved: ['The change was saved.', '更改已保存。'],
    headerProblems: {
      'not-a-header': (line: number) => [`Line ${line} must have the form Name: value.`, `第 ${line} 行的格式须为“名称: 值”。`],
      repeated: (line: number) => [`Line ${line} repeats an earlier header.`, `第 ${line} 行与前面的请求头重复。`],
      'no-credential': (line: number) => [`The header in line ${line} lacks its credential.`, `第 ${line} 行的请求头缺少凭据。`],
    },
    retryNow: ['Retry now', '立即重试'],
    changePosition: ['Resend or skip events', '重发或跳过事件'],
    blockedRooms: ['Blocked rooms', '受阻的房间'],
    blockedRoomsDetail: [
      'Each of these rooms has an event that could not be delivered, which blocks the room’s later events. Other rooms are not affected.',
      '这些房间的下一个事件投递失败，后续事件因此受阻。其他房间不受影响。',
    ],
    roomBlocked: (roomId: string) => [`Deliveries for ${roomId} are blocked`, `${roomId} 的投递受阻`],
    skip: ['Skip event', '跳过该事件'],
    skipWarning: (roomId: string) => [
      `The receiver will never get the oldest waiting event of ${roomId}`,
      `接收端将永远收不到 ${roomId} 最早的等待中事件`,
    ],
    confirmSkip: ['Yes, skip it', '确认跳过'],
    seekWarning: (waiting: number | null) => [
      `The receiver will not get the waiting events before this position${waiting === null ? '' : `. Waiting now: ${waiting}`}`,
      `接收端将收不到此位置之前仍在等待的事件${waiting === null ? '' : `。当前等待中：${waiting} 个`}`,
    ],
    confirmSeek: ['Yes, skip them', '确认跳过'],
    positionChanged: ['Deliveries continue from the new position.', '投递将从新的位置继续。'],
    manage: ['Manage', '管理'],
    sendTest: ['Send test event', '发送测试事件'],
    delivered: ['Delivered', '已送达'],
    deliveryFailed: ['Delivery failed', '投递失败'],
    rotateSecret: ['Rotate secret', '轮换密钥'],
    secretDetail: ['Use this secret to verify signatures at your endpoint.', '请在接收端用此密钥验证签名。'],
    previousSecret: ['The previous secret stays valid for 24 hours.', '旧密钥在 24 小时内仍然有效。'],
    bodyDetail: [
      "The content type is application/cloudevents+json. In Express, read the body with express.raw({ type: '*/*' }) instead of express.json().",
      "请求体的类型是 application/cloudevents+json。Express 须用 express.raw({ type: '*/*' }) 读取，express.json() 读不到。",
    ],
    deleteDetail: [
      'The endpoint will receive no more events, including those that are still pending.',
      '不再向该接收端发送事件，等待中的事件也不会发送。',
    ],
    confirmDelete: (name: string) => [`Delete ${name}`, `删除 ${name}`],
  },
}
