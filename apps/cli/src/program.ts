import { readFileSync } from 'node:fs'
import { findPackageJSON } from 'node:module'
import { Command, Option } from 'commander'
import type { VerifyOptions } from './verify.js'
import type * as Webhooks from './webhooks.js'

/**
 * Loads the code of a command when it runs: most need no framework, no store and no vendor.
 * @param refused exit code if the command cannot be carried out
 */
const lazy =
  <Given extends readonly unknown[]>(load: () => Promise<(...given: Given) => unknown>, refused?: number) =>
  async (...given: Given): Promise<void> => {
    const { runCommand } = await import('./run-command.js')
    await runCommand(async () => (await load())(...given), refused)
  }

const { version } = JSON.parse(readFileSync(findPackageJSON(import.meta.url)!, 'utf8')) as { readonly version: string }

export const createProgram = (): Command => {
  const program = new Command('room-ledger').description('Event-sourced record of live-streaming rooms.').version(version)

  program
    .command('serve')
    .description('Run the service. Without LIVE_BASE_URL, also run a sandbox of the vendor. Settings: docs/reference/settings.md')
    .action(lazy(async () => (await import('./serve/serve.js')).serve))

  program
    .command('doctor')
    .description('Check settings, store, keys, vendor and clock, and say what to fix. Changes nothing')
    .option('--callback [url]', 'send a signed test callback to the public address of the service: docs/how-to/find-a-missing-callback.md')
    .action(lazy(async () => (await import('./doctor/doctor.js')).runDoctor))

  program
    .command('connect')
    .description('Configure the vendor to send its callbacks to this ledger. Shows the changes first: docs/how-to/go-to-production.md')
    .requiredOption('--url <url>', 'how the vendor reaches the service, such as https://ledger.example.org')
    .option('--dry-run', 'only show what would change')
    .option('--yes', 'change it without asking')
    .option('--non-blocking', 'let gifts through while the ledger is down; only if no callbacks are forwarded')
    .option('--wait <seconds>', 'how long to wait for the first callback', '180')
    .action(lazy(async () => (await import('./connect/connect.js')).connectVendor))

  const store = 'sqlite:PATH, or an EventStoreDB connection string'
  program
    .command('migrate')
    .description('Copy every event to another store, and verify the copy. Resumable: docs/how-to/migrate-to-eventstoredb.md')
    .requiredOption('--from <store>', `the store to copy, not in use by a service: ${store}`)
    .addOption(new Option('--to <store>', `the store to copy to: ${store}`).env('EVENT_STORE_URL').makeOptionMandatory())
    .action(lazy(async () => (await import('./migrate/migrate.js')).migrateStore))

  program
    .command('adopt')
    .description('Add rooms that existed before the ledger: docs/how-to/complete-the-record.md')
    .argument('[file]', 'room ids, one a line or in the first column of a table')
    .option('--public', "adopt the vendor's public rooms instead of a list")
    .option('--service <url>', 'let the service that runs there do it')
    .option('--key-file <file>', 'holds the secret of an API key of that service with the scope admin')
    .action(lazy(async () => (await import('./adopt/adopt.js')).adoptRooms))

  program
    .command('import')
    .description('Import past callbacks, from JSON or logs. Resumable: docs/how-to/complete-the-record.md')
    .argument('<file>', 'callbacks, or lines {"body": …, "command"?, "receivedAt"?, "clientIp"?, "optPlatform"?}')
    .option('--service <url>', 'let the service that runs there do it')
    .option('--key-file <file>', 'holds the secret of an API key of that service with the scope admin')
    .action(lazy(async () => (await import('./import/import.js')).importCallbacks))

  program
    .command('erase')
    .description('Erase an account from all that was recorded, while no service runs: docs/how-to/erase-a-person.md')
    .argument('<account>', 'the account, as the vendor names it')
    .requiredOption('--reason <text>', 'why. It is kept for good, so it must not hold the account')
    .option('--dry-run', 'only count what names the account')
    .action(lazy(async () => (await import('./erase.js')).eraseAccount))

  program
    .command('rotate-key')
    .description('Replace the key that signs checkpoints. The old key signs the new one: docs/how-to/rotate-the-audit-key.md')
    .option('--key <file>', 'the key file. Default: AUDIT_SIGNING_KEY_FILE')
    .option('--remove-old', 'keep only the public half of the old key')
    .action(lazy(async () => (await import('./rotate-key.js')).rotateKey))

  /** Exit code of a command that cannot be carried out. 1 means that an export is not what the ledger wrote. */
  const unusable = 2

  program
    .command('export')
    .description('Save the record of a running service to a file. Resumable: docs/how-to/verify-an-export.md')
    .requiredOption('--url <url>', 'where the service is')
    .requiredOption('--out <file>', 'the file. Until it is complete it is called FILE.part')
    .option('--key-file <file>', 'holds the secret of an API key with the scope audit:read')
    .option('--key-env <name>', 'the environment variable that holds it')
    .addOption(
      new Option('--format <format>', 'ndjson can be verified, csv is for spreadsheets').choices(['ndjson', 'csv']).default('ndjson'),
    )
    .option('--bom', 'write a byte order mark (csv)')
    .option('--room <id>', 'only events of this room')
    .option('--account <id>', 'only events that name this account')
    .option('--from <time>', 'only events that happened at or after this time, RFC 3339')
    .option('--to <time>', 'only events that happened before this time')
    .option('--types <names>', 'types of event, comma separated')
    .option('--max-size <size>', 'stop at this size, such as 500M or 2G')
    .exitOverride(({ exitCode }) => process.exit(exitCode && unusable))
    .action(lazy(async () => (await import('./export/export.js')).exportEvents, unusable))

  program
    .command('verify')
    .description('Check whether an export is what the ledger wrote. Needs no service and no network: docs/how-to/verify-an-export.md')
    .argument('<export>', 'the file (NDJSON), or - for standard input')
    .requiredOption('--key <key>', "the ledger's public key: a file with PEM or a verifier string, or that string itself")
    .option('--checkpoint <file>', 'an older checkpoint that the export must continue')
    .option('--rotations <file>', 'the answer of GET /v1/audit/public-keys, which links an old key to the current one')
    .option('--origin <name>', 'the ledger that a PEM key belongs to')
    .option('--allow-unsealed', 'accept an export without its seal. Events may be missing from it')
    .exitOverride(({ exitCode }) => process.exit(exitCode && unusable))
    .action(
      lazy(async () => {
        const [{ verifyExportFile }, { createProgressReporter }] = await Promise.all([import('./verify.js'), import('./progress.js')])
        return (file: string, options: VerifyOptions) => verifyExportFile(file, options, createProgressReporter(process.stderr, 'kB', 1024))
      }, unusable),
    )

  const projections = program
    .command('projections')
    .description('The projections of the ledger at EVENT_STORE_URL: docs/reference/command-line.md')
  projections
    .command('list')
    .description('Print the names')
    .action(lazy(async () => (await import('./projections.js')).listProjections))
  projections
    .command('status')
    .description('Show status and position of each. Exit code 1 if one is faulted or stopped')
    .option('--json', 'print JSON')
    .action(lazy(async () => (await import('./projections.js')).showProjectionStatus))
  projections
    .command('rebuild')
    .argument('<name>', 'a name that list prints')
    .description('Rebuild a projection from the beginning of the log, and wait until it is done')
    .action(lazy(async () => (await import('./projections.js')).rebuildProjection))

  const webhooks = program
    .command('webhooks')
    .description('Manage the webhooks of a running service: docs/reference/command-line.md#webhooks')
  const onWebhooks = (usage: string, description: string): Command =>
    webhooks
      .command(usage)
      .description(description)
      .requiredOption('--service <url>', 'where the service is')
      .requiredOption('--key-file <file>', 'holds the secret of an API key with the scope events:read')
      .option('--json', 'print the answer as JSON')
  const call = (name: keyof typeof Webhooks) => lazy(async () => (await import('./webhooks.js'))[name] as (...given: unknown[]) => unknown)
  onWebhooks('list', 'List the webhooks of the key').action(call('listWebhooks'))
  onWebhooks('show <name>', 'Show state, waiting rooms and last answers').action(call('showWebhook'))
  onWebhooks('set <name>', 'Create a webhook, and print the secret that signs its deliveries')
    .requiredOption('--url <url>', 'where events are sent, such as https://example.com/events')
    .option('--from <place>', 'where to begin: start, now, a cursor or a time', 'now')
    .option('--types <names>', 'types of event, comma separated')
    .option('--room <id>', 'only events of this room')
    .option('--batch <number>', 'maximum events in one delivery, 1 to 500')
    .action(call('setWebhook'))
  onWebhooks('test <name>', 'Send a test event. Exit code 1 if it is not taken').action(call('testWebhook'))
  onWebhooks('pause <name>', 'Pause deliveries').action(call('pauseWebhook'))
  onWebhooks('resume <name>', 'Resume deliveries, and retry at once what failed').action(call('resumeWebhook'))
  onWebhooks('seek <name> <place>', 'Continue from another place: start, now, a cursor or a time').action(call('seekWebhook'))
  onWebhooks('skip <name> [room]', 'Skip the event that a room waits for. Default: the room that has waited longest').action(
    call('skipWebhookEvent'),
  )
  onWebhooks('secret <name>', 'Create a new secret. The old one stays valid for 24 hours').action(call('rotateWebhookSecret'))
  onWebhooks('attempts <name>', 'Show the last attempts, newest first').action(call('listWebhookAttempts'))
  onWebhooks('delete <name>', 'Delete a webhook').action(call('deleteWebhook'))

  return program
}
