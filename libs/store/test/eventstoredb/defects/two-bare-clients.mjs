// defects.test.ts runs this script as a child process, because it shows how the raw client crashes a process.
// One of two clients loses its server while both have appends in flight.
import { EventStoreDBClient, jsonEvent } from '@eventstore/db-client'

const [healthy, dying] = process.argv.slice(2).map((url) => EventStoreDBClient.connectionString(url))
const append = (client) => client.appendToStream('room-1', jsonEvent({ type: 'T', data: {} })).catch((error) => error.code)

// Append once first, so that both clients have an open batch call before the failure.
await Promise.all([append(healthy), append(dying)])
await Promise.all([append(healthy), append(dying)])
setTimeout(() => process.exit(0), 3_000)
