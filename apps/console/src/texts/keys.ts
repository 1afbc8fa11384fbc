export const keysPageTexts = {
  keys: {
    description: [
      'The API keys that can call this service. To add one, run “room-ledger keys add” on the server.',
      '可以调用本服务的 API 密钥。如需添加，请在服务器上运行 room-ledger keys add。',
    ],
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
    lastUsed: ['Last used', '最近使用'],
    notUsed: ['Not since this instance started', '本实例启动后未使用'],
    secret: ['Secret (shown only once)', '密钥（仅显示一次）'],
    testTitle: ['Test a credential', '测试凭证'],
    test: ['Test', '测试'],
    token: ['API key or token', 'API 密钥或令牌'],
    malformed: [
      'The credential is invalid, because it has a character that no credential has, such as a curly quote',
      '凭证无效：其中含有凭证不会包含的字符，例如弯引号',
    ],
    valid: ['The credential is valid and can read rooms', '凭证有效，可以读取房间'],
    validWithoutRoomAccess: ['The credential is valid but cannot read rooms', '凭证有效，但不能读取房间'],
  },
}
