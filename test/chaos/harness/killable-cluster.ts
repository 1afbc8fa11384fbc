import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { createKillableServer } from './killable-server.js'

/** A three-node EventStoreDB cluster that is started with a user-supplied command, so that tests can kill its leader. */
export interface KillableCluster {
  readonly url: string
  /** Resolves when the cluster has one leader and two followers. */
  start(): Promise<void>
  /** Sends SIGKILL to the leader. */
  killLeader(): Promise<KilledLeader>
  /** Suspends the leader for a time, and resolves when the cluster is complete again. */
  freezeLeader(ms: number): Promise<void>
  kill(): Promise<void>
}

export interface KilledLeader {
  /** The time of the kill, from `performance.now()`. */
  readonly killedAt: number
  /** Milliseconds from the kill until the other nodes elected a new leader. */
  readonly electedMs: Promise<number>
  /** Restarts the node and resolves when it follows the new leader. */
  restart(): Promise<void>
}

export interface KillableClusterOptions {
  /**
   * A shell command that runs one node in the foreground without TLS. The node must serve HTTP on `$PORT` and cluster traffic on
   * `$NODE_PORT`, discover its peers at `$SEEDS`, and store its files in `$DATA`. `$NODE` is 0, 1, or 2.
   */
  readonly command: string
  readonly killCommand: string | undefined
  /** The first node's HTTP port. The other nodes use the next two ports, and each node's cluster port is 1,000 higher. */
  readonly port: number
  readonly data: string
}

/** A cluster member, as reported by a node's `/gossip` endpoint. */
interface Member {
  readonly state: string
  readonly isAlive: boolean
  readonly httpEndPointPort: number
}

/** The timeout for an election or for a node to catch up, in milliseconds. Both are slow on a busy CPU. */
const timeoutMs = 300_000

export const createKillableCluster = ({ command, killCommand, port, data }: KillableClusterOptions): KillableCluster => {
  const ports = [port, port + 1, port + 2]
  const nodes = ports.map((nodePort, index) => {
    const seeds = ports.filter((other) => other !== nodePort).map((other) => `127.0.0.1:${other}`)
    const extraEnv = { NODE: String(index), NODE_PORT: String(nodePort + 1000), SEEDS: seeds.join(',') }
    return createKillableServer({ command, killCommand, port: nodePort, data: join(data, String(index)), extraEnv })
  })

  /** Starts any stopped nodes and waits until all three agree on a leader. Returns the leader's index. */
  const ensureAllNodesRunning = async (): Promise<number> => {
    for (const deadline = Date.now() + timeoutMs; Date.now() < deadline; await delay(100)) {
      // A node that is ahead of the new leader exits when it rejoins, and truncates the extra data on its next start.
      await Promise.all(nodes.filter((node) => !node.isRunning()).map((node) => node.start().catch(() => undefined)))
      const views = await Promise.all(ports.map(fetchMembers))
      const leaders = new Set(views.map((members) => members.find(({ state, isAlive }) => isAlive && state === 'Leader')?.httpEndPointPort))
      const [leader] = leaders
      const hasTwoFollowers = views.every((members) => members.filter(({ state, isAlive }) => isAlive && state === 'Follower').length === 2)
      if (leaders.size === 1 && leader !== undefined && hasTwoFollowers) {
        return ports.indexOf(leader)
      }
    }
    throw new Error(`Timed out waiting for the nodes on ports ${ports.join(', ')} to form a cluster with one leader and two followers.`)
  }

  /** Waits until a surviving node becomes the leader. Returns the time at which that was observed, or Infinity on timeout. */
  const waitForElection = async (killedPort: number): Promise<number> => {
    const survivingPorts = ports.filter((nodePort) => nodePort !== killedPort)
    for (const deadline = Date.now() + timeoutMs; Date.now() < deadline; await delay(50)) {
      const views = await Promise.all(survivingPorts.map(fetchMembers))
      const isLeader = (port: number, members: readonly Member[]) =>
        members.some((member) => member.httpEndPointPort === port && member.state === 'Leader')
      if (survivingPorts.some((port, index) => isLeader(port, views[index]!))) {
        return performance.now()
      }
    }
    return Infinity
  }

  return {
    url: `esdb://${ports.map((nodePort) => `127.0.0.1:${nodePort}`).join(',')}?tls=false`,
    start: async () => void (await ensureAllNodesRunning()),
    killLeader: async () => {
      const index = await ensureAllNodesRunning()
      const killedAt = performance.now()
      await nodes[index]!.kill()
      return {
        killedAt,
        electedMs: waitForElection(ports[index]!).then((electedAt) => electedAt - killedAt),
        restart: async () => void (await ensureAllNodesRunning()),
      }
    },
    freezeLeader: async (ms) => {
      await nodes[await ensureAllNodesRunning()]!.freeze(ms)
      await ensureAllNodesRunning()
    },
    kill: async () => void (await Promise.all(nodes.map((node) => node.kill()))),
  }
}

const fetchMembers = (port: number): Promise<readonly Member[]> =>
  fetch(`http://127.0.0.1:${port}/gossip`, { signal: AbortSignal.timeout(2_000) })
    .then(async (response) => ((await response.json()) as { members: Member[] }).members)
    .catch(() => [])
