import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { ownServer } from './own-server.js'

/** Three EventStoreDB nodes that a command of the user runs, so that whichever leads can be killed. */
export interface OwnCluster {
  readonly url: string
  /** Returns when one leads and two follow. */
  start(): Promise<void>
  /** SIGKILL to the one that leads. */
  killLeader(): Promise<KilledLeader>
  kill(): Promise<void>
}

export interface KilledLeader {
  /** Milliseconds of `performance.now()`. */
  readonly killedAt: number
  /** Milliseconds from then until the others had another leader. */
  readonly electedMs: Promise<number>
  /** Returns when it follows the new leader. */
  startAgain(): Promise<void>
}

export interface OwnClusterOptions {
  /**
   * For the shell: runs one node in the foreground, without TLS, that speaks HTTP on `$PORT` and to the others on `$NODE_PORT`,
   * finds them at `$SEEDS`, and has its files in `$DATA`. `$NODE` is 0, 1 or 2.
   */
  readonly command: string
  readonly killCommand: string | undefined
  /** Of the first node; the others have the next ones, and each speaks to the others 1,000 higher. */
  readonly port: number
  readonly data: string
}

/** As a node's `/gossip` shows it. */
interface Member {
  readonly state: string
  readonly isAlive: boolean
  readonly httpEndPointPort: number
}

/** Milliseconds for a leader to be found, or for a node to catch up; both need the processor. */
const patience = 180_000

export const ownCluster = ({ command, killCommand, port, data }: OwnClusterOptions): OwnCluster => {
  const ports = [port, port + 1, port + 2]
  const nodes = ports.map((own, index) => {
    const seeds = ports.filter((other) => other !== own).map((other) => `127.0.0.1:${other}`)
    const more = { NODE: String(index), NODE_PORT: String(own + 1000), SEEDS: seeds.join(',') }
    return ownServer({ command, killCommand, port: own, data: join(data, String(index)), more })
  })

  /** Waits until the three agree, and starts those that do not run. @returns the index of the leader */
  const complete = async (): Promise<number> => {
    for (const deadline = Date.now() + patience; Date.now() < deadline; await delay(100)) {
      // One that wrote more than the new leader has ends when it comes back, and drops that at its next start.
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

  /** Waits until one that is left leads. @returns when that was seen */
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
