import { randomUUID } from 'node:crypto'
import type { ProjectionDefinition } from '#store/projections'

/** Gives one of the ledger's projections its own input category and output streams, because other tests share the server. */
export const isolateProjection = ({ name, source, version, emits }: ProjectionDefinition) => {
  const tag = `t${randomUUID().replaceAll('-', '')}`
  const category = /createHandler\('(\w+)'/.exec(source)?.[1]
  if (category === undefined) {
    throw new Error(`The source of ${name} has no createHandler() call`)
  }
  const definition: ProjectionDefinition = {
    name: `${name}-${tag}`,
    version,
    emits,
    source: replaceOnce(
      replaceOnce(replaceOnce(source, "indexOf('room-')", `indexOf('${tag}-')`), "fromCategory('room')", `fromCategory('${tag}')`),
      'emit(category + ',
      `emit(category + '${tag}' + `,
    ),
  }
  return {
    definition,
    /** Returns the stream to use in place of `room-{room}`. */
    getInputStream: (room: string): string => `${tag}-${room}`,
    /** Returns the output stream for a room. */
    getOutputStream: (room: string): string => `${category}${tag}-${room}`,
  }
}
export type IsolatedProjection = ReturnType<typeof isolateProjection>

const replaceOnce = (text: string, search: string, replacement: string): string => {
  if (text.split(search).length !== 2) {
    throw new Error(`Expected the source to contain ${search} exactly once`)
  }
  return text.replace(search, () => replacement)
}
