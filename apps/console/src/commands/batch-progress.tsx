import { useQuery } from '@tanstack/react-query'
import { apiClient, type Schemas } from '../api/client.js'
import { useTabState } from '../api/tab-state.js'
import { isOpen, openStatuses, pollIntervalMs, ProgressLine, useOperation } from './progress.js'

type Operation = Schemas['Operation']

const fetchOpenOperations = async (batch: readonly Operation[]): Promise<readonly Operation[]> => {
  const { data, error } = await apiClient.GET('/v1/operations', { params: { query: { status: openStatuses, limit: 500 } } })
  if (!data) {
    throw error
  }
  const batchIds = new Set(batch.map(({ operationId }) => operationId))
  return data.items.filter(({ operationId }) => batchIds.has(operationId))
}

/**
 * Shows the progress of operations that were sent together. One request polls all that are open, and an operation is read by itself only
 * after it has left that list.
 */
export const BatchProgress = ({ operations }: { readonly operations: readonly Operation[] }) => {
  const { data: openOperations } = useQuery({
    queryKey: ['open operations of the batch', operations[0]?.operationId],
    queryFn: () => fetchOpenOperations(operations),
    initialData: () => operations.filter(({ status }) => isOpen(status)),
    enabled: ({ state }) => Boolean(state.data?.length),
    refetchInterval: pollIntervalMs,
  })
  const openById = new Map(openOperations.map((operation) => [operation.operationId, operation]))
  return operations.map((operation) => (
    <BatchLine key={operation.operationId} sentOperation={operation} openOperation={openById.get(operation.operationId)} />
  ))
}

interface BatchLineProps {
  /** The response to the command. */
  readonly sentOperation: Operation
  /** The operation's entry in the list of open operations. */
  readonly openOperation: Operation | undefined
}

/** Shows the command's last retry, if it has one. */
const BatchLine = ({ sentOperation, openOperation }: BatchLineProps) => {
  const [latest, setLatest] = useTabState(`last retry of ${sentOperation.operationId}`, sentOperation)
  const { data: operation } = useOperation(latest.operationId, isOpen(latest.status) && !openOperation)
  return <ProgressLine operation={openOperation ?? operation ?? latest} withRoom onRetried={(retry) => setLatest(() => retry)} />
}
