import { createSeededRandom } from '../../double/seeded-random.js'
import type { CommandKind } from '../../support/steps/room-steps.js'
import type { SentCommand, ChaosClients } from './clients.js'
import type { ChaosEnvironment } from './environment.js'

export interface LoadOptions {
  readonly seed: number
  /** The total number of commands, vendor actions, and callbacks. */
  readonly actions: number
  /** Called before each action. It may delay the action, or return `false` to end the load. */
  readonly beforeAction?: (index: number) => Promise<boolean | void> | boolean | void
  /** The fraction of commands that have no Idempotency-Key. Defaults to 0. */
  readonly keylessFraction?: number
  /** The fraction of rooms that reuse the ID of the room that was just destroyed. Defaults to 0. */
  readonly roomReuseFraction?: number
}

/** The number of concurrent workers. */
const workerCount = 16

/** The number of actions in each room, from creation to destruction. */
const actionsPerRoom = 15

/** Generates load with 16 workers. Ten send commands and act directly at the vendor, and the other six send synthetic callbacks. */
export const runLoad = async (
  { runId }: ChaosEnvironment,
  clients: ChaosClients,
  options: LoadOptions,
): Promise<readonly SentCommand[]> => {
  const { seed, actions, beforeAction = () => undefined, keylessFraction = 0, roomReuseFraction = 0 } = options
  const commands: SentCommand[] = []
  let startedActions = 0
  const claimAction = async (): Promise<boolean> => {
    if (startedActions >= actions) {
      return false
    }
    startedActions += 1
    return (await beforeAction(startedActions)) !== false
  }

  const runCommandWorker = async (worker: number): Promise<void> => {
    const random = createSeededRandom(seed + worker)
    const sendCommand = async (kind: CommandKind, roomId: string, body: object): Promise<SentCommand> => {
      // Draw no random number when `keylessFraction` is 0, so that the option does not shift a seed's random sequence.
      const key = keylessFraction > 0 && random() < keylessFraction ? null : `${runId}-${worker}-${commands.length}`
      const sentCommand: SentCommand = { key, kind, roomId, body, sentAt: performance.now(), statuses: [] }
      commands.push(sentCommand)
      return clients.sendCommand(sentCommand, random() < 0.3 ? 2 : 0)
    }
    let roomId = ''
    for (let room = 0; ; room += 1) {
      if (room === 0 || roomReuseFraction === 0 || random() >= roomReuseFraction) {
        roomId = `${runId}-c${worker}-${room}`
      }
      for (let step = 0; step < actionsPerRoom; step += 1) {
        if (!(await claimAction())) {
          return
        }
        const uniqueValue = `${worker}-${room}-${step}`
        const choice = random()
        if (step === 0) {
          const creation = await sendCommand('create-room', roomId, {
            roomId,
            seatTemplate: 'Karaoke',
            owner: 'anna',
            roomName: uniqueValue,
          })
          if ((creation.statuses.at(-1) ?? 0) >= 400) {
            break
          }
        } else if (step === actionsPerRoom - 1) {
          await sendCommand('destroy-room', roomId, {})
        } else if (choice < 0.45) {
          await sendCommand('update-room', roomId, { roomName: uniqueValue, activityStatus: step })
        } else if (choice < 0.75) {
          await sendCommand('change-owner', roomId, { newOwner: `owner-${uniqueValue}` })
        } else if (choice < 0.9) {
          await clients.actAtVendor(roomId, { action: 'rename', roomName: `client ${uniqueValue}` })
        } else {
          await clients.actAtVendor(roomId, { action: 'transferOwner', newOwner: `client-${uniqueValue}` })
        }
      }
    }
  }

  /** Each pair of workers sends callbacks for the same rooms, so that their appends compete. */
  const runCallbackWorker = async (worker: number): Promise<void> => {
    const random = createSeededRandom(seed + worker)
    const group = Math.floor(worker / 2)
    const sentCallbacks: ReturnType<typeof buildCallback>[] = []
    for (let step = 0; await claimAction(); step += 1) {
      const duplicate = sentCallbacks.length > 0 && random() < 0.15 ? sentCallbacks[Math.floor(random() * sentCallbacks.length)] : undefined
      const RoomId = `${runId}-t${group}-${Math.floor(step / (2 * actionsPerRoom))}`
      const body = duplicate ?? buildCallback(RoomId, `${worker}-${step}`, random())
      if (!duplicate) {
        sentCallbacks.push(body)
      }
      await clients.sendCallback(body)
    }
  }

  const commandWorkerCount = Math.ceil((workerCount * 5) / 8)
  await Promise.all(
    Array.from({ length: workerCount }, (_, worker) =>
      worker < commandWorkerCount ? runCommandWorker(worker) : runCallbackWorker(worker),
    ),
  )
  return commands
}

/** @param choice a random number from 0 to 1 that selects the kind of callback */
const buildCallback = (RoomId: string, uniqueValue: string, choice: number) => {
  const commonFields = { Operator_Account: 'erik', EventTime: Date.now() }
  if (choice < 0.5) {
    return { CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo', ...commonFields, RoomInfo: { RoomId, RoomName: uniqueValue } }
  }
  if (choice < 0.75) {
    return { CallbackCommand: 'Live.CallbackAfterSetMetadata', ...commonFields, RoomId, Metadata: [{ Key: 'step', Value: uniqueValue }] }
  }
  return {
    CallbackCommand: 'Live.CallbackAfterChangeOwner',
    ...commonFields,
    RoomId,
    CurrentOwner_Account: uniqueValue,
    OriginalOwner_Account: 'somebody',
  }
}
