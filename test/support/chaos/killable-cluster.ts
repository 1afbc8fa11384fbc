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
  kill(): Promise<void>
}

export interface KilledLeader {
  /** The time of the kill, from `performance.now()`. */
  readonly killedAt: number
  /** Milliseconds from the kill until the other nodes elected a new leader. */
  readonly electedMs: Promise<number>
  /** Restarts the node and resolves when it follows the new leader. */
  startAgain(): Promise<void>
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
const patience = 180_000

export const createKillableCluster = ({ command, killCommand, port, data }: KillableClusterOptions): KillableCluster => {
  const ports = [port, port + 1, port + 2]
  const nodes = ports.map((own, index) => {
    const seeds = ports.filter((other) => other !== own).map((other) => `127.0.0.1:${other}`)
    const more = { NODE: String(index), NODE_PORT: String(own + 1000), SEEDS: seeds.join(',') }
    return createKillableServer({ command, killCommand, port: own, data: join(data, String(index)), more })
  })

  /** Starts any stopped nodes and waits until all three agree on a leader. Returns the leader's index. */
  const complete = async (): Promise<number> => {
    for (const deadline = Date.now() + patience; Date.now() < deadline; await delay(100)) {
      // A node that is ahead of the new leader exits when it rejoins, and truncates the extra data on its next start.
      await Promise.all(nodes.filter((node) => !node.runs()).map((node) => node.start().catch(() => undefined)))
      const views = await Promise.all(ports.map(membersAt))
      const leaders = new Set(views.map((members) => members.find(({ state, isAlive }) => isAlive && state === 'Leader')?.httpEndPointPort))
      const [leader] = leaders
      const following = views.every((members) => members.filter(({ state, isAlive }) => isAlive && state === 'Follower').length === 2)
      if (leaders.size === 1 && leader !== undefined && following) {
        return ports.indexOf(leader)
      }
    }
    throw new Error(`The three nodes from port ${port} on do not become a leader and two followers`)
  }

  /** Waits until a surviving node becomes the leader. Returns the time at which that was observed, or Infinity on timeout. */
  const elected = async (dead: number): Promise<number> => {
    const left = ports.filter((own) => own !== dead)
    for (const deadline = Date.now() + patience; Date.now() < deadline; await delay(50)) {
      const views = await Promise.all(left.map(membersAt))
      const leads = (port: number, members: readonly Member[]) =>
        members.some((one) => one.httpEndPointPort === port && one.state === 'Leader')
      if (left.some((port, index) => leads(port, views[index]!))) {
        return performance.now()
      }
    }
    return Infinity
  }

  return {
    url: `esdb://${ports.map((own) => `127.0.0.1:${own}`).join(',')}?tls=false`,
    start: async () => void (await complete()),
    killLeader: async () => {
      const index = await complete()
      const killedAt = performance.now()
      await nodes[index]!.kill()
      return {
        killedAt,
        electedMs: elected(ports[index]!).then((at) => at - killedAt),
        startAgain: async () => void (await complete()),
      }
    },
    kill: async () => void (await Promise.all(nodes.map((node) => node.kill()))),
  }
}

const membersAt = (port: number): Promise<readonly Member[]> =>
  fetch(`http://127.0.0.1:${port}/gossip`, { signal: AbortSignal.timeout(2_000) })
    .then(async (answer) => ((await answer.json()) as { members: Member[] }).members)
    .catch(() => [])
