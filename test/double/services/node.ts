import type { Metadata } from '@grpc/grpc-js'
import type { FaultPlan, Operation, Fault } from '../faults.js'
import { waitForFaultDelay } from '../faults.js'
import type { InMemoryLog } from '../log/log.js'
import type { Failure } from '../wire/failures.js'
import { failures, isFailure } from '../wire/failures.js'
import type { AccessControl } from './access.js'

/** The state of one double, shared by its gRPC services. */
export interface ServerNode {
  readonly log: InMemoryLog
  /** Set while the node does not replicate. It then serves reads from this copy, and cannot commit a write. */
  staleLog?: InMemoryLog | undefined
  readonly faults: FaultPlan
  readonly access: AccessControl
  readonly members: () => readonly ClusterMember[]
  /** The number of events that can queue up for a live subscriber before it is dropped as too slow. */
  readonly liveBuffer: number
  /** One function for each open live subscription, which ends that subscription. */
  readonly live: Set<(failure: Failure) => void>
  /** The number of records that reads of the whole log have scanned, including records that a filter excluded. */
  scannedRecordCount: number
  /** The number of reads of single streams, by category. */
  readonly streamReads: Map<string | undefined, number>
  /** Destroys the connection to a client. */
  destroyConnection(peer: string): void
}

export interface ClusterMember {
  readonly id: string
  readonly host: string
  readonly port: number
  readonly isLeader: boolean
  readonly isAlive: boolean
  readonly isSelf: boolean
}

/** The properties that all kinds of gRPC calls have in common. */
export interface GrpcCall {
  readonly metadata: Metadata
  getPeer(): string
}

/** Signals that the connection was destroyed, so no response can be sent. */
class Cut extends Error {}

/** Returns the leader, or undefined during an election. */
export const findLeader = (node: ServerNode): ClusterMember | undefined =>
  node.members().find(({ isLeader, isAlive }) => isLeader && isAlive)

const createNotLeaderFailure = (node: ServerNode): Failure => {
  const { host, port } = findLeader(node) ?? node.members()[0]!
  return failures.notLeader(host, port)
}

/** @throws Failure if the call needs a leader and there is none, or if it requires the leader and this member is a follower */
export const checkLeader = (node: ServerNode, call: GrpcCall, kind: 'read' | 'write' = 'write'): void => {
  const requiresLeader = call.metadata.get('requires-leader')[0] === 'true'
  if (kind === 'read' && !requiresLeader) {
    return
  }
  const leader = findLeader(node)
  if (!leader) {
    throw failures.unavailable()
  }
  if (requiresLeader && !leader.isSelf) {
    throw createNotLeaderFailure(node)
  }
  if (kind === 'write' && node.staleLog) {
    throw failures.timeout('Commit phase timeout.')
  }
}

const destroyConnection = (node: ServerNode, call: GrpcCall): Cut => {
  node.destroyConnection(call.getPeer())
  return new Cut()
}

/** Applies a fault that takes effect before the operation, by waiting or throwing. */
export const applyFaultBefore = async (node: ServerNode, call: GrpcCall, fault: Fault | undefined): Promise<void> => {
  if (fault?.kind === 'late') {
    return waitForFaultDelay(fault)
  }
  if (fault?.kind === 'drop-before') {
    throw destroyConnection(node, call)
  }
  if (fault?.kind === 'not-leader') {
    throw createNotLeaderFailure(node)
  }
  if (fault?.kind === 'unavailable') {
    throw failures.unavailable()
  }
  if (fault?.kind === 'cancelled') {
    throw failures.cancelled()
  }
  if (fault?.kind === 'deadline') {
    throw failures.deadline()
  }
  if (fault?.kind === 'operation-failed') {
    throw failures.unknown('Envelope callback expected Updated, received OperationFailed instead')
  }
  if (fault?.kind === 'denied') {
    throw failures.accessDenied()
  }
}

/** Applies a fault that takes effect after the operation, by waiting or throwing. */
export const applyFaultAfter = async (node: ServerNode, call: GrpcCall, fault: Fault | undefined): Promise<void> => {
  if (fault?.kind === 'late-answer') {
    return waitForFaultDelay(fault)
  }
  if (fault?.kind === 'drop-after') {
    throw destroyConnection(node, call)
  }
  if (fault?.kind === 'timeout-after') {
    throw failures.timeout('Commit phase timeout.')
  }
}

/** Destroys a call's connection in the middle of a read. */
export const dropConnection = (node: ServerNode, call: GrpcCall): void => void destroyConnection(node, call)

/** Converts an error to the gRPC failure that ends the call. Returns undefined if the connection is already gone. */
export const toGrpcFailure = (error: unknown): Failure | undefined => {
  if (error instanceof Cut) {
    return undefined
  }
  return isFailure(error) ? error : failures.unknown(error instanceof Error ? error.message : 'Exception was thrown by handler.')
}

/** Handles one call and injects the next planned fault, if there is one. */
export const handleCall = async <T>(
  node: ServerNode,
  call: GrpcCall,
  operation: Operation,
  respond: (failure: Failure | null, response?: T) => void,
  action: () => T | Promise<T>,
): Promise<void> => {
  const fault = node.faults.take(operation)
  try {
    if (operation === 'append' || operation === 'delete') {
      checkLeader(node, call)
    }
    await applyFaultBefore(node, call, fault)
    const response = await action()
    await applyFaultAfter(node, call, fault)
    respond(null, response)
  } catch (error) {
    const failure = toGrpcFailure(error)
    if (failure) {
      respond(failure)
    }
  }
}
