import { features, gossip } from '../wire/generated.js'
import { toUuid } from '../wire/to-wire.js'
import type { ServerNode } from './node.js'
import { handleCall } from './node.js'
import type { GossipImplementation, ServerFeaturesImplementation } from './implementations.js'

/** The server version whose behavior the double reproduces. */
const serverVersion = '22.10.5'

const featuresByPath: Readonly<Record<string, readonly string[]>> = {
  '/event_store.client.streams.streams/read': ['position', 'events'],
  '/event_store.client.streams.streams/batchappend': ['deadline_duration'],
  '/event_store.client.projections.projections/create': ['track_emitted_streams'],
}

/** @param paths the gRPC paths of all methods that the double serves */
export const serverFeatures = (node: ServerNode, paths: readonly string[]): ServerFeaturesImplementation => ({
  getSupportedMethods: (call, callback) =>
    void handleCall(node, call, 'features', callback, () => {
      const supportedMethods = new features.SupportedMethods()
      supportedMethods.setEventStoreServerVersion(serverVersion)
      for (const path of paths) {
        const [, service = '', name = ''] = path.toLowerCase().split('/')
        const method = new features.SupportedMethod()
        method.setServiceName(service)
        method.setMethodName(name)
        method.setFeaturesList([...(featuresByPath[path.toLowerCase()] ?? [])])
        supportedMethods.addMethods(method)
      }
      return supportedMethods
    }),
})

export const gossipService = (node: ServerNode): GossipImplementation => ({
  read: (call, callback) =>
    void handleCall(node, call, 'gossip', callback, () => {
      const info = new gossip.ClusterInfo()
      const { VNodeState } = gossip.MemberInfo
      for (const { id, host, port, isLeader, isAlive } of node.members()) {
        const endPoint = new gossip.EndPoint()
        endPoint.setAddress(host)
        endPoint.setPort(port)
        const member = new gossip.MemberInfo()
        member.setInstanceId(toUuid(id))
        member.setTimeStamp(String(BigInt(Date.now()) * 10_000n))
        member.setState(isLeader ? VNodeState.LEADER : VNodeState.FOLLOWER)
        member.setIsAlive(isAlive)
        member.setHttpEndPoint(endPoint)
        info.addMembers(member)
      }
      return info
    }),
})

export const listMethodPaths = (...services: readonly object[]): string[] =>
  services.flatMap((service) => Object.values(service).map(({ path }: { path: string }) => path))
