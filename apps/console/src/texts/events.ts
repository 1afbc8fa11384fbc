import type { Requester, RoomEvent } from '#room'

export const eventsPageTexts = {
  eventTypes: {
    RoomCreated: ['Room created', '房间已创建'],
    RoomUpdated: ['Room updated', '房间已更新'],
    OwnerChanged: ['Owner changed', '房主已变更'],
    RoomDestroyed: ['Room destroyed', '房间已解散'],
    RoomMetadataSet: ['Metadata set', '元数据已设置'],
    RoomMetadataDeleted: ['Metadata deleted', '元数据已删除'],
    RoomAdminsChanged: ['Admins changed', '管理员已变更'],
    RoomObserved: ['Checked with the vendor', '已向服务商核对'],
    RoomCreationRequested: ['Room creation requested', '请求创建'],
    RoomUpdateRequested: ['Room update requested', '请求更新'],
    OwnerChangeRequested: ['Owner change requested', '请求变更房主'],
    RoomDestructionRequested: ['Room destruction requested', '请求解散'],
    RequestAccepted: ['Accepted by the vendor', '服务商已接受'],
    RequestRejected: ['Request rejected', '请求被拒绝'],
    RequestUnresolved: ['Outcome unknown', '结果未知'],
    SubjectErased: ['Account erased', '账号已抹除'],
  } satisfies Record<RoomEvent['type'], string[]>,
  event: {
    occurred: ['Occurred', '发生时间'],
    recorded: ['Recorded', '记录时间'],
    source: ['Source', '来源'],
    stored: ['Raw event', '原始事件'],
    showJson: ['Show JSON', '显示 JSON'],
    showBody: ['Show callback body', '显示回调正文'],
  },
  /** One sentence for each event. `who` is the name of the actor. */
  eventSummaries: {
    created: (who: string, owner: string | undefined) => [
      `${who} created the room${owner ? ` with ${owner} as its owner` : ''}.`,
      `${who} 创建了房间${owner ? `，房主是 ${owner}` : ''}。`,
    ],
    updated: (who: string, fields: readonly string[]) => [
      `${who} updated the room${fields.length > 0 ? `: ${fields.join(', ')}` : ''}.`,
      `${who} 更新了房间${fields.length > 0 ? `：${fields.join('、')}` : ''}。`,
    ],
    handedOver: (from: string, to: string) => [`${from} handed the room over to ${to}.`, `${from} 把房间转让给了 ${to}。`],
    ownerChanged: (who: string, from: string | undefined, to: string) => [
      `${who} changed the owner${from ? ` from ${from}` : ''} to ${to}.`,
      `${who} 把房主${from ? `从 ${from} ` : ''}变更为 ${to}。`,
    ],
    destroyed: (who: string) => [`${who} destroyed the room.`, `${who} 解散了房间。`],
    metadataSet: (who: string, keys: readonly string[]) => [
      `${who} set metadata for ${keys.join(', ')}.`,
      `${who} 设置了元数据 ${keys.join('、')}。`,
    ],
    metadataDeleted: (who: string, keys: readonly string[]) => [
      `${who} deleted metadata for ${keys.join(', ')}.`,
      `${who} 删除了元数据 ${keys.join('、')}。`,
    ],
    adminsAdded: (who: string, admins: readonly string[]) => [
      `${who} added ${admins.join(', ')} to the admins.`,
      `${who} 把 ${admins.join('、')} 设为管理员。`,
    ],
    adminsRemoved: (who: string, admins: readonly string[]) => [
      `${who} removed ${admins.join(', ')} from the admins.`,
      `${who} 取消了 ${admins.join('、')} 的管理员身份。`,
    ],
    ownerFound: (owner: string) => [
      `A check with the vendor found that ${owner} had become the owner.`,
      `向服务商核对时发现房主已变为 ${owner}。`,
    ],
    updateFound: ['A check with the vendor found that the room had been updated.', '向服务商核对时发现房间已更新。'],
    roomFound: (owner: string | undefined) => [
      `A check with the vendor found the room${owner ? `, owned by ${owner}` : ''}.`,
      `向服务商核对时房间存在${owner ? `，房主是 ${owner}` : ''}。`,
    ],
    roomGone: ['A check with the vendor found that the room did not exist.', '向服务商核对时房间不存在。'],
    RoomCreationRequested: (who: string) => [`${who} asked to create the room.`, `${who} 请求创建房间。`],
    RoomUpdateRequested: (who: string) => [`${who} asked to update the room.`, `${who} 请求更新房间。`],
    RoomDestructionRequested: (who: string) => [`${who} asked to destroy the room.`, `${who} 请求解散房间。`],
    OwnerChangeRequested: (who: string, owner: string) => [
      `${who} asked to make ${owner} the owner.`,
      `${who} 请求把房主变更为 ${owner}。`,
    ],
    RequestAccepted: ['The vendor accepted the request.', '服务商接受了请求。'],
    RequestRejected: (reason: string | undefined) => [
      `The request was rejected${reason ? ` (${reason})` : ''}.`,
      `请求被拒绝${reason ? `（${reason}）` : ''}。`,
    ],
    RequestUnresolved: [
      'The vendor gave no clear response, so the outcome of the request was unknown.',
      '服务商没有明确响应，请求的结果未知。',
    ],
    SubjectErased: ['An account was erased from this room’s events.', '已从此房间的事件中抹除一个账号。'],
    SeatsChanged: ['Someone took or left a seat.', '有人上麦或下麦。'],
    PresenceChanged: ['A host or co-host went online or offline.', '主播或连麦嘉宾上线或离线。'],
    LegalHoldPlaced: ['A legal hold was placed.', '设置了一项法律保全。'],
    LegalHoldReleased: ['A legal hold was released.', '解除了一项法律保全。'],
    other: (type: string) => [`The ledger recorded an event of type ${type}.`, `账本记录了一个 ${type} 类型的事件。`],
  },
  importedDetail: [
    'This event came from an imported file, so it is only as trustworthy as that file.',
    '此事件来自导入的文件，其可信度取决于该文件。',
  ],
  sources: {
    imported: ['Imported', '导入'],
    callback: ['Callback', '回调'],
    command: ['Command', '命令'],
    reconciliation: ['Vendor check', '向服务商核对'],
  },
  actor: {
    requestedBy: ({ id, name = id, onBehalfOf }: Omit<Requester, 'kind'>) => [
      `Requested by ${name}${onBehalfOf ? ` on behalf of ${onBehalfOf}` : ''}`,
      `由 ${name} ${onBehalfOf ? `代表 ${onBehalfOf} ` : ''}请求`,
    ],
    ambiguous: ['(another request also matches)', '（也可能对应另一个请求）'],
    system: ['The vendor', '服务商'],
    notReported: ['Not reported', '未上报'],
    unnamedClient: ['An API client', '某个客户端'],
    vendorAccount: ['Vendor account', '服务商账号'],
    credential: (id: string, kind: string) => [`${id} (${kind})`, `${id}（${kind}）`],
    unknown: ['Someone', '未知操作人'],
    requester: ({ id, name = id, onBehalfOf }: Omit<Requester, 'kind'>) => [
      onBehalfOf ? `${onBehalfOf} (through ${name})` : name,
      onBehalfOf ? `${onBehalfOf}（通过 ${name}）` : name,
    ],
    apiClient: (id: string) => [`API client ${id}`, `API 客户端 ${id}`],
  },
}
