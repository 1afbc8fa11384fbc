import { createSeededRandom } from '../../double/seeded-random.js'
import type { CommandKind } from '../steps.js'
import type { SentCommand, ChaosClients } from './clients.js'
import type { ChaosEnvironment } from './environment.js'

export interface LoadOptions {
  readonly seed: number
  /** The total number of commands, vendor actions, and callbacks. */
  readonly actions: number
  /** Called before each action. It may delay the action, or end the load with `false`. */
  readonly before?: (index: number) => Promise<boolean | void> | boolean | void
  /** The fraction of commands that have no Idempotency-Key. Defaults to 0. */
  readonly keyless?: number
  /** The fraction of rooms that reuse the ID of the room that was just destroyed. Defaults to 0. */
  readonly reuse?: number
}

/** The number of concurrent workers. */
const lanes = 16

/** The number of actions in each room, from creation to destruction. */
const roomLength = 15

/** Generates load with 16 workers. Ten send commands and act directly at the vendor, and the other six send synthetic callbacks. */
export const runLoad = async ({ run }: ChaosEnvironment, clients: ChaosClients, options: LoadOptions): Promise<readonly SentCommand[]> => {
  const { seed, actions, before = () => undefined, keyless = 0, reuse = 0 } = options
  const asked: SentCommand[] = []
  let begun = 0
  const take = async (): Promise<boolean> => {
    if (begun >= actions) {
      return false
    }
    begun += 1
    return (await before(begun)) !== false
  }

  const byCommands = async (lane: number): Promise<void> => {
    const roll = createSeededRandom(seed + lane)
    const command = async (kind: CommandKind, roomId: string, body: object): Promise<SentCommand> => {
      // Draw no random number when `keyless` is 0, so that the option does not shift a seed's random sequence.
      const key = keyless > 0 && roll() < keyless ? null : `${run}-${lane}-${asked.length}`
      const one: SentCommand = { key, kind, roomId, body, sentAt: performance.now(), statuses: [] }
      asked.push(one)
      return clients.command(one, roll() < 0.3 ? 2 : 0)
    }
    let roomId = ''
    for (let room = 0; ; room += 1) {
      if (room === 0 || reuse === 0 || roll() >= reuse) {
        roomId = `${run}-c${lane}-${room}`
      }
      for (let step = 0; step < roomLength; step += 1) {
        if (!(await take())) {
          return
        }
        const unique = `${lane}-${room}-${step}`
        const dice = roll()
        if (step === 0) {
          const made = await command('create-room', roomId, { roomId, seatTemplate: 'Karaoke', owner: 'anna', roomName: unique })
          if ((made.statuses.at(-1) ?? 0) >= 400) {
            break
          }
        } else if (step === roomLength - 1) {
          await command('destroy-room', roomId, {})
        } else if (dice < 0.45) {
          await command('update-room', roomId, { roomName: unique, activityStatus: step })
        } else if (dice < 0.75) {
          await command('change-owner', roomId, { newOwner: `owner-${unique}` })
        } else if (dice < 0.9) {
          await clients.act(roomId, { action: 'rename', roomName: `client ${unique}` })
        } else {
          await clients.act(roomId, { action: 'transferOwner', newOwner: `client-${unique}` })
        }
      }
    }
  }

  /** Each pair of workers sends callbacks for the same rooms, so that their appends compete. */
  const byCallbacks = async (lane: number): Promise<void> => {
    const roll = createSeededRandom(seed + lane)
    const group = Math.floor(lane / 2)
    const told: ReturnType<typeof callbackOf>[] = []
    for (let step = 0; await take(); step += 1) {
      const again = told.length > 0 && roll() < 0.15 ? told[Math.floor(roll() * told.length)] : undefined
      const RoomId = `${run}-t${group}-${Math.floor(step / (2 * roomLength))}`
      const body = again ?? callbackOf(RoomId, `${lane}-${step}`, roll())
      if (!again) {
        told.push(body)
      }
      await clients.callback(body)
    }
  }

  const ofCommands = Math.ceil((lanes * 5) / 8)
  await Promise.all(Array.from({ length: lanes }, (_, lane) => (lane < ofCommands ? byCommands(lane) : byCallbacks(lane))))
  return asked
}

/** @param dice a random number from 0 to 1 that selects the kind of callback */
const callbackOf = (RoomId: string, unique: string, dice: number) => {
  const about = { Operator_Account: 'erik', EventTime: Date.now() }
  if (dice < 0.5) {
    return { CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo', ...about, RoomInfo: { RoomId, RoomName: unique } }
  }
  if (dice < 0.75) {
    return { CallbackCommand: 'Live.CallbackAfterSetMetadata', ...about, RoomId, Metadata: [{ Key: 'step', Value: unique }] }
  }
  return {
    CallbackCommand: 'Live.CallbackAfterChangeOwner',
    ...about,
    RoomId,
    CurrentOwner_Account: unique,
    OriginalOwner_Account: 'somebody',
  }
}
