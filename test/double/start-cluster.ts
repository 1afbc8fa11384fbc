import { createBackend } from './backend.js'
import type { ClusterMember } from './services/node.js'
import type { Double } from './start-double.js'
import { startDouble } from './start-double.js'

/** Several doubles that share one log, with one leader. Followers accept writes too, like real servers that forward them to the leader. */
export interface Cluster {
  /** An `esdb://` URL that lists all members, from which the client discovers the leader. */
  readonly url: string
  readonly members: readonly Double[]
  /** Makes a member the leader. The others redirect clients that require the leader to it. */
  setLeader(index: number): void
  /**
   * Elects a member without the leader's knowledge, as during a pause of that leader. The old leader still claims its role and serves reads
   * from its old log. Returns a function that tells it of the election.
   */
  deposeLeader(successor: number): () => void
  /** Partitions a member from the others, but not from its clients. It sees no leader, and the others report it as dead. */
  isolate(index: number): void
  /** Stops a member. The others report it as dead. */
  stop(index: number): Promise<void>
  start(index: number): Promise<void>
  close(): Promise<void>
}

export const startCluster = async (size = 3): Promise<Cluster> => {
  const backend = createBackend()
  const doubles: Double[] = []
  const stoppedMembers = new Set<number>()
  const isolatedMembers = new Set<number>()
  const canReach = (self: number, index: number): boolean => self === index || !(isolatedMembers.has(self) || isolatedMembers.has(index))
  let leaderIndex = 0
  let deposedIndex: number | undefined
  const listMembers = (self: number): readonly ClusterMember[] =>
    doubles.map(({ id, port }, index) => ({
      id,
      host: '127.0.0.1',
      port,
      isLeader: index === (self === deposedIndex ? self : leaderIndex) && !isolatedMembers.has(index),
      isAlive: !stoppedMembers.has(index) && canReach(self, index),
      isSelf: index === self,
    }))
  for (let index = 0; index < size; index += 1) {
    doubles.push(await startDouble({ backend, members: () => listMembers(index) }))
  }
  return {
    url: `esdb://${doubles.map(({ port }) => `127.0.0.1:${port}`).join(',')}?tls=false`,
    members: doubles,
    setLeader: (index) => {
      leaderIndex = index
    },
    deposeLeader: (successor) => {
      const catchUp = doubles[leaderIndex]!.stopReplicating()
      deposedIndex = leaderIndex
      leaderIndex = successor
      return () => {
        deposedIndex = undefined
        catchUp()
      }
    },
    isolate: (index) => void isolatedMembers.add(index),
    stop: async (index) => {
      stoppedMembers.add(index)
      await doubles[index]!.stop()
    },
    start: async (index) => {
      await doubles[index]!.start()
      stoppedMembers.delete(index)
    },
    close: async () => {
      await Promise.all(doubles.map((double) => double.close()))
      backend.close()
    },
  }
}
