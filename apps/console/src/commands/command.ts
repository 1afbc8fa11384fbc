import { serviceUrl, type Schemas } from '../api/client.js'

/** An API request that changes a room. The console can send it or display it as a curl command. */
export interface RoomCommand {
  readonly method: 'POST' | 'PATCH' | 'PUT' | 'DELETE'
  readonly path: string
  readonly body?: object
}

/** Returns the API path of a room. The IDs `.` and `..` do not work, because browsers resolve them even when percent-encoded. */
export const roomPath = (roomId: string): string => `/v1/rooms/${encodeURIComponent(roomId)}`

export const buildChangeOwnerCommand = (roomId: string, newOwner: string): RoomCommand => ({
  method: 'PUT',
  path: `${roomPath(roomId)}/owner`,
  body: { newOwner } satisfies Schemas['ChangeOwnerBody'],
})

const shellQuote = (text: string) => `'${text.replaceAll("'", String.raw`'\''`)}'`

/** Formats a command as a curl command line, which reads the API key from an environment variable. */
export const formatAsCurl = ({ method, path, body }: RoomCommand): string =>
  [
    `curl -X ${method} ${shellQuote(serviceUrl(path))}`,
    '-H "Authorization: Bearer $API_KEY"',
    ...(body ? [`-H 'Content-Type: application/json'`, `-d ${shellQuote(JSON.stringify(body))}`] : []),
  ].join(' \\\n  ')
