import { EventStoreDBClient, jsonEvent } from '@eventstore/db-client'
import { onTestFinished } from 'vitest'
import { startDouble, type Double } from '../../double/index.js'
import { readCodeBlock } from '../programs/documented-programs.js'

/** Returns the manual's commands that set the ACLs, create the user `ledger`, and change the default passwords. */
export const readSecuringCommands = (): Promise<string> => readCodeBlock('docs/how-to/run-on-eventstoredb.md', '$userStreamAcl')

/** Returns the manual's commands that create the user `analytics`. */
export const readSubscriberLoginCommands = (): Promise<string> => readCodeBlock('docs/how-to/subscribe-to-eventstoredb.md', '"loginName"')

/** Starts a double with TLS and the manual's users and ACLs, for one test. It has no HTTP API, so it gets the commands' JSON arguments. */
export const startSecuredDouble = async (): Promise<Double> => {
  const commands = (await readSecuringCommands()) + (await readSubscriberLoginCommands())
  const [settings, metadata] = Array.from(commands.matchAll(/'(\{[^']+\})'/g), ([, json]) => JSON.parse(json!))
  const [ledgerGroup, analyticsGroup] = Array.from(commands.replaceAll('\\', '').matchAll(/"groups":\["(.+?)"\]/g), ([, group]) => group!)
  const ledger = { password: 'LEDGER-PASSWORD', groups: [ledgerGroup!] }
  const analytics = { password: 'ANALYTICS-PASSWORD', groups: [analyticsGroup!] }
  const double = await startDouble({ tls: true, users: { admin: { password: 'changeit', groups: ['$admins'] }, ledger, analytics } })
  onTestFinished(() => double.close())
  const admin = EventStoreDBClient.connectionString(double.urlAs('admin', 'changeit'))
  await admin.appendToStream('$settings', jsonEvent({ type: 'update-default-acl', data: settings }))
  await admin.appendToStream('$$$all', jsonEvent({ type: '$metadata', data: metadata }))
  await admin.dispose()
  return double
}
