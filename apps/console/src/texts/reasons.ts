import type { Schemas } from '#client'

export type ReasonCode = Schemas['RefusedCallback']['reasonCode'] | Schemas['QuarantinedCallback']['whyCode']

/** Why a callback was rejected or quarantined. The English console shows the service's own text, which has more detail. */
const chineseReasons: Readonly<Record<ReasonCode, string>> = {
  'ip-not-allowed': '不接受来自此 IP 地址的回调。',
  'wrong-path': '回调路径不正确。',
  'other-application': '回调缺少 SdkAppid，或属于另一个应用。',
  'sign-missing': '已启用回调鉴权，但回调没有签名。',
  'sign-stale': '回调的时间与本机相差超过 60 秒，请检查两边的时钟。',
  'sign-old': '此签名在 60 秒之前已经出现过：请求被重放，或发送方的时钟偏快。',
  'sign-wrong': '签名与所有回调令牌都不匹配。',
  'repeated-parameter': '查询参数重复出现。',
  'unreadable-body': '正文为空、不完整，或不是 UTF-8 编码的 JSON。',
  'body-too-large': '请求体过大。',
  'unsupported-encoding': '不支持正文的压缩方式。',
  unavailable: '服务繁忙或存储不可用，此回调没有被记录。',
  'missing-command': '缺少 CallbackCommand。',
  'command-mismatch': 'URL 与正文中的 CallbackCommand 不一致。',
  'unknown-command': '未知的回调类型。',
  'unusable-json': '正文不是 JSON 对象、含有重复的键，或嵌套层级过深。',
  'invalid-fields': '以下字段缺失或无效：',
  'access-denied': '事件存储不允许访问该房间。',
  'stream-deleted': '该房间的记录已从事件存储中永久删除。',
  'append-failed': '事件无法写入事件存储。',
  other: '其他原因。',
}

/** Finds the vendor's field names in a text such as `RoomInfo is required; EventType must be Online or Offline`. */
const listFieldNames = (reason: string): readonly string[] =>
  reason.replaceAll(/ must be [^;]*/g, '').match(/\b(opType|[A-Z][a-z][\w.[\]]*)/g) ?? []

/** During a rolling upgrade, the service can send a code that this console does not know. */
export const toChineseReason = (code: ReasonCode, reason: string): string =>
  (chineseReasons[code] ?? chineseReasons.other) + (code === 'invalid-fields' ? listFieldNames(reason).join('、') : '')
