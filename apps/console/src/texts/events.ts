export const eventsTexts = {
  eventTypes: {
    RoomCreated: ['Room created', '房间已创建'],
    RoomUpdated: ['Room updated', '房间已更新'],
    OwnerChanged: ['Owner changed', '房主已变更'],
    RoomDestroyed: ['Room destroyed', '房间已解散'],
    RoomMetadataSet: ['Metadata set', '元数据已设置'],
    RoomMetadataDeleted: ['Metadata deleted', '元数据已删除'],
    RoomAdminsChanged: ['Admins changed', '管理员已变更'],
    RoomObserved: ['Checked with the vendor', '已向服务商核对'],
    RoomCreationRequested: ['Creation requested', '请求创建'],
    RoomUpdateRequested: ['Update requested', '请求更新'],
    OwnerChangeRequested: ['Owner change requested', '请求变更房主'],
    RoomDestructionRequested: ['Destruction requested', '请求解散'],
    RequestAccepted: ['Accepted by the vendor', '服务商已接受'],
    RequestRejected: ['Rejected', '已拒绝'],
    RequestUnresolved: ['Outcome unknown', '结果未知'],
  },
  sources: { callback: ['Callback', '回调'], command: ['Command', '命令'], reconciliation: ['Vendor check', '向服务商核对'] },
  actor: {
    requestedBy: (id: string, onBehalfOf?: string) => [
      onBehalfOf ? `Requested by ${id} on behalf of ${onBehalfOf}` : `Requested by ${id}`,
      onBehalfOf ? `由 ${id} 代表 ${onBehalfOf} 请求` : `由 ${id} 请求`,
    ],
    ambiguous: ['(another request also matches)', '（也可能对应另一个请求）'],
    system: ['The vendor', '服务商'],
    apiClient: (id: string) => [`API client ${id}`, `API 客户端 ${id}`],
  },
}
