export const keysPageTexts = {
  keys: {
    description: ['The API keys that can call this service.', '可以调用本服务的 API 密钥。'],
    testDetail: [
      'Check whether an API key or token is accepted, and see why if it is not.',
      '查看服务是否接受某个凭证；如不接受，原因是什么。',
    ],
    list: ['API keys', 'API 密钥'],
    empty: [
      'No API keys are configured. If OIDC is set up, users can still sign in with a company account.',
      '没有设置密钥。如果已配置，公司账号仍可登录。',
    ],
    id: ['Key name', '密钥名称'],
    scopes: ['Scopes', '权限'],
    mayActFor: ['Can act on behalf of others', '可代表他人'],
    mayActForDetail: ['Name the person behind a request in the On-Behalf-Of header', '可以注明调用背后的人（On-Behalf-Of）'],
    lastUsed: ['Last used', '最近使用'],
    generate: ['Generate a key', '生成密钥'],
    generateDetail: [
      'The secret is generated in your browser. Give it to the client that will use it. The service needs only the hash: add the generated line to API_KEYS_FILE, which the service reloads automatically. On the server, “room-ledger keys add” does all of this in one step.',
      '密钥在本浏览器中生成，交给程序使用。服务只得到其哈希值：请把这一行加入 API_KEYS_FILE，服务会自动重新加载。在服务器上，也可以用 room-ledger keys add 一步完成。',
    ],
    scopeDetails: {
      'rooms:read': ['Read rooms, their history, and operations', '查看房间、历史和操作'],
      'rooms:command': ['Create, edit, and destroy rooms', '创建、更改和解散房间'],
      'events:read': ['Read the feed and manage webhooks', '读取事件流，管理 Webhook'],
      'audit:read': ['Read exports, proofs, and the access log', '读取导出文件、证明和访问日志'],
      'audit:hold': ['Place and release legal holds', '设置和解除法律保全'],
      admin: ['Manage callbacks, health, and keys', '管理回调、运行状况和密钥'],
    },
    secret: ['Secret (shown only once)', '密钥（仅显示一次）'],
    entry: ['Line to add to API_KEYS_FILE', '加入 API_KEYS_FILE 的一行'],
    testTitle: ['Test a credential', '测试凭证'],
    test: ['Test', '测试'],
    token: ['API key or token', 'API 密钥或令牌'],
    valid: ['The credential is valid and can read rooms', '凭证有效，可以读取房间'],
    validWithoutRoomAccess: ['The credential is valid but cannot read rooms', '凭证有效，但不能读取房间'],
  },
}
