import type { sendUnaryData, ServerUnaryCall, ServerWritableStream } from '@grpc/grpc-js'
import type { StatisticsReq, StatisticsResp } from '@eventstore/db-client/generated/projections_pb.js'
import type { IProjectionsServer } from '@eventstore/db-client/generated/projections_grpc_pb.js'
import struct from 'google-protobuf/google/protobuf/struct_pb.js'
import type { ServerNode } from '../services/node.js'
import { handleCall, toGrpcFailure, findLeader } from '../services/node.js'
import { failures } from '../wire/failures.js'
import { projections, shared } from '../wire/generated.js'
import { toDetails } from './details.js'
import type { ManagedProjection, ProjectionManager, RejectionReason } from './managed.js'
import { isSystemProjection } from './system.js'

/** Builds the server's exact error for a command or query that got an unexpected result. */
const createRejectionFailure = (expected: string, reason: RejectionReason) =>
  failures.unknown(`Envelope callback expected ${expected}, received ${reason} instead`)

/**
 * Implements the gRPC projections service with the server's behavior and error messages. Only the leader manages projections.
 * On other members, every call hangs until the client gives up, whether or not the call requires the leader.
 */
export const projectionsService = (node: ServerNode, manager: ProjectionManager): IProjectionsServer => {
  /** Creates the handler for a command that changes a projection. */
  const createCommandHandler =
    <Request, Response>(
      createResponse: () => Response,
      action: (request: Request) => RejectionReason | undefined,
      requiredRole: 'anyUser' | 'admin' = 'anyUser',
    ) =>
    (call: ServerUnaryCall<Request, Response>, callback: sendUnaryData<Response>) => {
      if (!isLeader(node)) {
        return
      }
      void handleCall(node, call, 'projections', callback, () => {
        node.access.checkUser(call.metadata, requiredRole)
        const reason = action(call.request)
        if (reason) {
          throw createRejectionFailure('Updated', reason)
        }
        return createResponse()
      })
    }
  /** Handles a query for the state or result, which is always empty. It never responds if the projection's source does not compile. */
  const handleQuery = <Response>(
    call: { readonly metadata: ServerUnaryCall<unknown, unknown>['metadata']; getPeer(): string },
    callback: sendUnaryData<Response>,
    name: string,
    expected: string,
    createResponse: () => Response,
  ) => {
    const projection = manager.all.get(name)
    if (projection?.hasCompileError || !isLeader(node)) {
      return
    }
    void handleCall(node, call, 'projections', callback, () => {
      node.access.checkUser(call.metadata, 'anyUser')
      if (!projection) {
        throw createRejectionFailure(expected, 'NotFound')
      }
      return createResponse()
    })
  }

  return {
    create: createCommandHandler(
      () => new projections.CreateResp(),
      (request) => {
        const options = request.getOptions()!
        const mode = options.getContinuous()
        if (!mode) {
          throw failures.unknown('the double runs continuous projections only')
        }
        return manager.create(mode.getName(), options.getQuery(), mode.getEmitEnabled())
      },
    ),
    update: createCommandHandler(
      () => new projections.UpdateResp(),
      (request) => {
        const options = request.getOptions()!
        return manager.update(options.getName(), options.getQuery(), options.hasEmitEnabled() ? options.getEmitEnabled() : undefined)
      },
    ),
    delete: createCommandHandler(
      () => new projections.DeleteResp(),
      (request) => manager.delete(request.getOptions()!.getName()),
      'admin',
    ),
    enable: createCommandHandler(
      () => new projections.EnableResp(),
      (request) => manager.enable(request.getOptions()!.getName()),
    ),
    disable: createCommandHandler(
      () => new projections.DisableResp(),
      (request) => {
        const options = request.getOptions()!
        return manager.disable(options.getName(), options.getWriteCheckpoint() ? 'Stopped' : 'Aborted/Stopped')
      },
    ),
    reset: createCommandHandler(
      () => new projections.ResetResp(),
      (request) => manager.reset(request.getOptions()!.getName()),
    ),
    restartSubsystem: createCommandHandler(
      () => new shared.Empty(),
      () => undefined,
      'admin',
    ),
    state: (call, callback) => {
      const options = call.request.getOptions()!
      handleQuery(call, callback, options.getName(), 'ProjectionState', () => {
        const response = new projections.StateResp()
        response.setState(struct.Value.fromJavaScript({}))
        return response
      })
    },
    result: (call, callback) => {
      const options = call.request.getOptions()!
      handleQuery(call, callback, options.getName(), 'ProjectionResult', () => {
        const response = new projections.ResultResp()
        response.setResult(struct.Value.fromJavaScript({}))
        return response
      })
    },
    statistics: (call) => isLeader(node) && void sendStatistics(node, manager, call),
  }
}

const isLeader = (node: ServerNode): boolean => findLeader(node)?.isSelf ?? false

const sendStatistics = async (
  node: ServerNode,
  manager: ProjectionManager,
  call: ServerWritableStream<StatisticsReq, StatisticsResp>,
): Promise<void> => {
  const name = call.request.getOptions()?.getName() ?? ''
  await handleCall<readonly ManagedProjection[]>(
    node,
    call,
    'projections',
    (failure, matchingProjections = []) => {
      if (failure) {
        return void call.emit('error', failure)
      }
      for (const projection of matchingProjections) {
        const response = new projections.StatisticsResp()
        response.setDetails(toDetails(node.log, projection))
        call.write(response)
      }
      call.end()
    },
    () => {
      node.access.checkUser(call.metadata, 'anyUser')
      const matchingProjections =
        name === '' ? [...manager.all.values()] : [...manager.all.values()].filter((projection) => projection.name === name)
      if (name !== '' && matchingProjections.length === 0) {
        throw createRejectionFailure('Statistics', 'NotFound')
      }
      // A single projection that does not compile makes the whole listing fail.
      if (matchingProjections.some(({ hasCompileError }) => hasCompileError)) {
        throw failures.unknown('Exception was thrown by handler.')
      }
      return matchingProjections.toSorted((a, b) => Number(isSystemProjection(b.name)) - Number(isSystemProjection(a.name)))
    },
  ).catch((error: unknown) => void call.emit('error', toGrpcFailure(error)))
}
