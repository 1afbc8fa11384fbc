import type { Connection } from '../connection.js'
import { mayPass } from '../fault.js'
import { insist } from '../retry.js'
import { planStep, type Step, type Wanted } from './plan.js'
import { isRefusal, ProjectionsRefused, type Answer } from './refusal.js'
import type { ProjectionServer } from './server.js'

/** Milliseconds for one projection to be as it is wanted. */
const maxMs = 10_000

/** Answers that only say that another instance was faster, or that the server is still at it. */
const passing: readonly Answer[] = ['Conflict', 'NotFound', 'OperationFailed']

/** The next step; the server's own word on what exists counts more than its records, which a deletion may not have reached. */
export const nextStep = async (server: ProjectionServer, name: string, wanted: Wanted, refused?: Answer): Promise<Step> => {
  if (refused === 'NotFound') return 'create'
  const step = planStep(await server.records(name), wanted)
  // The server died between taking the name and writing down the text.
  if (step === 'create' && refused === 'Conflict') return 'update'
  if (step !== 'leave') return step
  const gone = await server.status(name).then(
    () => false,
    (error: unknown) => isRefusal(error, 'NotFound'),
  )
  return gone ? 'create' : 'leave'
}

/**
 * Goes one step after another, and looks again before each. So several instances may deploy at once, and it does not
 * matter at which step one of them dies. An answer that does not come is looked for in what the server has written down:
 * it answers only the last one of those who change the same projection at the same time.
 *
 * @throws ProjectionsRefused
 * @throws StoreUnavailable
 */
export const deploy = async (
  server: ProjectionServer,
  connection: Connection,
  name: string,
  wanted: Wanted,
  log: (message: string) => void,
): Promise<void> => {
  let refused: Answer | undefined
  const passes = (error: unknown): boolean => {
    refused = error instanceof ProjectionsRefused ? error.answer : undefined
    return refused ? passing.includes(refused) : mayPass(error)
  }
  const go = async (): Promise<void> => {
    for (;;) {
      const step = await nextStep(server, name, wanted, refused)
      if (step === 'leave') return
      await server[step](name, wanted.text, wanted.emits)
      log(`${step} is done`)
      refused = undefined
    }
  }
  await insist(connection, maxMs, go, passes)
}
