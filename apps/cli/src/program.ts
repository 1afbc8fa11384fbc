import { readFileSync } from 'node:fs'
import { findPackageJSON } from 'node:module'
import { Command, Option } from 'commander'
import { groupCommands } from './common/help-groups.js'
import { resolveManualPaths } from './common/help-manual.js'
import { rejectRepeatedOptions } from './common/repeated-options.js'
import type { VerifyOptions } from './verify.js'
import type * as Webhooks from './webhooks/webhooks.js'

interface CommandOptions {
  /** The exit code if the command throws a `UserError`. */
  readonly userErrorExitCode?: number
  /** True if the command returns while its SQLite files are open. */
  readonly keepsFilesOpen?: boolean
}

/** Imports a command's code only when it runs, because most commands do not need Nest, the store, or the vendor client. */
const lazy =
  <Args extends readonly unknown[]>(
    load: () => Promise<(...args: Args) => unknown>,
    { userErrorExitCode, keepsFilesOpen }: CommandOptions = {},
  ) =>
  async (...args: Args): Promise<void> => {
    const { runCommand } = await import('./common/run-command.js')
    const { withPreservedFileOwnership } = await import('./common/file-ownership.js')
    const { applyConfiguredProxy } = await import('./common/settings.js')
    await applyConfiguredProxy()
    await runCommand(() => withPreservedFileOwnership(async () => (await load())(...args), [], { keepsFilesOpen }), userErrorExitCode)
  }

const { version } = JSON.parse(readFileSync(findPackageJSON(import.meta.url)!, 'utf8')) as { readonly version: string }

export const createProgram = (): Command => {
  const program = new Command('room-ledger').description('Event-sourced record of live-streaming rooms.').version(version)

  program.hook('preAction', async (_program, command) => {
    const { guardHostCommand } = await import('./init/host-commands.js')
    guardHostCommand(command, program.args)
    // `doctor` reports these warnings among its findings.
    if (command.name() !== 'doctor') {
      const [{ readEnvWarnings }, { printError }] = await Promise.all([import('./common/settings.js'), import('./common/run-command.js')])
      readEnvWarnings().forEach((warning) => printError(`Warning: ${warning}`))
    }
  })

  program
    .command('init')
    .description('Create the settings, secrets, and first API key in this directory. See docs/how-to/go-to-production.md')
    .option('--url <url>', 'the public URL of the service, such as https://ledger.example.org')
    .option('--vendor <region>', "the application's region (china, singapore, usa, or jakarta), or the base URL of the vendor's API")
    .option('--app-id <id>', "the application's SDKAppID")
    .option('--admin-account <account>', 'an App admin account that only the ledger uses')
    .option('--secret-key-file <file>', "a file that contains the application's secret key (default: the variable LIVE_SECRET_KEY)")
    .option('--sink <location>', 'the directory or URL that receives a copy of each checkpoint')
    .option('--data-dir <directory>', 'the directory for the ledger (default: data)')
    .option('--event-store <url>', 'the URL of an EventStoreDB, instead of SQLite. Put a URL with a password in EVENT_STORE_URL')
    .option('--sandbox', 'prepare a rehearsal against "room-ledger sandbox", which needs no other option')
    .addOption(new Option('--compose', 'prepare the files for docker-compose.production.yml').conflicts(['sandbox', 'dataDir']))
    .action(lazy(async () => (await import('./init/init.js')).initialize))

  program
    .command('serve')
    .description('Run the service. If LIVE_BASE_URL is not set, also run a vendor sandbox. See docs/reference/settings.md')
    .option('--inbox-only', 'accept and forward callbacks without opening the store, as during a restore or a migration')
    .action(lazy(async () => (await import('./serve/serve.js')).serve, { keepsFilesOpen: true }))

  program
    .command('sandbox')
    .description('Run only the vendor sandbox, to rehearse a production setup. See docs/how-to/go-to-production.md')
    .action(lazy(async () => (await import('./sandbox.js')).runSandbox))

  program
    .command('doctor')
    .description('Check the settings, store, disk space, keys, vendor, and clock, and report what to fix')
    .option('--callback [url]', 'send a signed test callback to the public URL of the service. See docs/how-to/find-a-missing-callback.md')
    .action(lazy(async () => (await import('./doctor/doctor.js')).runDoctor))

  program
    .command('connect')
    .description(
      'Configure the vendor to send callbacks to this ledger. Shows the changes before applying them. See docs/how-to/go-to-production.md',
    )
    .requiredOption('--url <url>', 'the public URL of the service, such as https://ledger.example.org')
    .option('--dry-run', 'show the changes without applying them')
    .option('--yes', 'apply the changes without asking for confirmation')
    .option('--non-blocking', 'let gifts through while the ledger is down (not allowed if callbacks are forwarded)')
    .option('--wait <seconds>', 'how long to wait for the first callback', '180')
    .action(lazy(async () => (await import('./connect/connect.js')).connectVendor))

  const storeFormats = 'sqlite:PATH, or an EventStoreDB connection string'
  program
    .command('migrate')
    .description('Copy all events to another store and verify the copy (resumable). See docs/how-to/migrate-to-eventstoredb.md')
    .requiredOption('--from <store>', `the source store: ${storeFormats}`)
    .option('--to <store>', `the target store (default: EVENT_STORE_URL): ${storeFormats}`)
    .option('--from-prefix <prefix>', "the source ledger's EVENT_STORE_PREFIX")
    .option('--to-prefix <prefix>', "the target ledger's EVENT_STORE_PREFIX (default: that variable, if --to is omitted)")
    .action(lazy(async () => (await import('./migrate/migrate.js')).migrateStore))

  program
    .command('adopt')
    .description('Add rooms that were created before the ledger was set up. See docs/how-to/complete-the-record.md')
    .argument('[file]', 'a file of room IDs: one per line, a column of a table, or a JSON array')
    .option('--encoding <name>', 'the encoding of the file, such as gbk (default: UTF-8, or UTF-16 with a byte order mark)')
    .option('--public', "adopt the vendor's public rooms instead of reading a file")
    .option('--service <url>', 'go through the running service at this URL instead of opening the store')
    .option('--key-file <file>', 'a file that contains an API key with the admin scope, for use with --service')
    .action(lazy(async () => (await import('./adopt/adopt.js')).adoptRooms))

  program
    .command('import')
    .description('Import past callbacks from a JSON or log file (resumable). See docs/how-to/complete-the-record.md')
    .argument(
      '<file>',
      'a file of callback bodies, or of lines in the form {"body": …, "command"?, "receivedAt"?, "clientIp"?, "optPlatform"?}',
    )
    .option('--service <url>', 'go through the running service at this URL instead of opening the store')
    .option('--key-file <file>', 'a file that contains an API key with the admin scope, for use with --service')
    .option(
      '--erased <file>',
      'record the lines without these erased accounts (required for new lines from before an erasure; can be empty)',
    )
    .option('--column <name>', 'the column or JSON field of --erased that has the accounts (required if several could)')
    .option('--encoding <name>', 'the encoding of --erased, such as gbk (default: UTF-8, or UTF-16 with a byte order mark)')
    .addOption(
      new Option(
        '--mentions <policy>',
        "how to handle those accounts in other people's room IDs and text (default: replace an ID of at least 8 bytes, except for a number in a room ID)",
      ).choices(['replace', 'keep']),
    )
    .action(lazy(async () => (await import('./import/import.js')).importCallbacks))

  program
    .command('erase')
    .description('Erase an account or a list of accounts from the ledger. See docs/how-to/erase-a-person.md')
    .argument('[account]', 'the account ID at the vendor')
    .option('--file <file>', 'erase every account in a file with one account per line, a table with an "account" column, or a JSON array')
    .option('--column <name>', 'the column or JSON field of --file that has the accounts (required if several could)')
    .option('--encoding <name>', 'the encoding of --file, such as gbk (default: UTF-8, or UTF-16 with a byte order mark)')
    .requiredOption('--reason <text>', 'the reason for the erasure (stored permanently; do not include the account name)')
    .addOption(
      new Option(
        '--mentions <policy>',
        'how to handle the account ID in room IDs and free text (required if other rooms mention it)',
      ).choices(['replace', 'keep']),
    )
    .option('--dry-run', 'show the counts, mentions, and blockers without erasing anything')
    .option('--service <url>', 'go through the running service at this URL (without it, the service must be stopped)')
    .option('--key-file <file>', 'a file that contains an API key with the admin scope, for use with --service')
    .action(lazy(async () => (await import('./erase/erase.js')).eraseAccounts))

  program
    .command('backup')
    .description(
      'Write a verified copy of the ledger and its signing key. The service can keep running. See docs/how-to/back-up-and-restore.md',
    )
    .argument('<directory>', 'a new directory for the backup, or with --keep, the directory for all backups')
    .option('--keep <count>', 'write a dated directory, and then delete all but this many of the backups that were written this way')
    .action(lazy(async () => (await import('./backup/backup.js')).backUpLedger))

  program
    .command('restore')
    .description(
      'Restore a backup while the service is stopped or runs with --inbox-only. No ledger is overwritten. See docs/how-to/restore-a-ledger.md',
    )
    .argument('<directory>', 'a directory that "backup" wrote')
    .option('--reason <text>', 'record the restore in the audit log with this reason, so that signing continues (stored permanently)')
    .option('--move-to <directory>', 'on SQLite, a new directory for the existing data (default: next to DATA_DIR)')
    .option('--to <url>', 'on EventStoreDB, an empty server to restore to, which retires the configured ledger (default: EVENT_STORE_URL)')
    .option(
      '--to-prefix <prefix>',
      'on EventStoreDB, an empty prefix to restore to, which retires the configured ledger (default: EVENT_STORE_PREFIX)',
    )
    .option('--dry-run', 'only verify the backup. The service can keep running')
    .action(lazy(async () => (await import('./restore/restore.js')).restoreLedger))

  program
    .command('rotate-key')
    .description('Replace the key that signs checkpoints. The old key signs the new one. See docs/how-to/rotate-secrets.md')
    .option('--key <file>', 'the key file (default: AUDIT_SIGNING_KEY_FILE)')
    .option('--remove-old', 'delete the old private key and keep only its public key')
    .action(lazy(async () => (await import('./rotate-key.js')).rotateKey))

  const keys = program.command('keys').description('Manage the API keys in API_KEYS_FILE. See docs/reference/command-line.md#keys')
  const addKeysCommand = (usage: string, description: string): Command =>
    keys.command(usage).description(description).option('--file <file>', "the API keys file (default: API_KEYS_FILE, or the demo's file)")
  addKeysCommand('add <id>', 'Create an API key and print its secret, which cannot be shown again')
    .requiredOption('--scopes <scopes>', 'the scopes of the key, separated by commas, such as rooms:read,events:read')
    .option('--may-act-for', 'let the key name the person it acts for in the On-Behalf-Of header')
    .action(lazy(async () => (await import('./keys/keys.js')).addKey))
  addKeysCommand('list', 'List the ID and scopes of each API key')
    .option('--json', 'print JSON')
    .action(lazy(async () => (await import('./keys/keys.js')).listKeys))
  addKeysCommand('rotate <id>', 'Replace the secret of an API key, pause its webhooks, and print the new secret')
    .option('--keep-webhooks', "keep delivering to the key's webhooks, if the old secret has not leaked")
    .action(lazy(async () => (await import('./keys/keys.js')).rotateApiKey))
  addKeysCommand('remove <id>', 'Revoke an API key').action(lazy(async () => (await import('./keys/keys.js')).removeKey))

  /** The exit code of `export` and `verify` for invalid input. For `verify`, exit code 1 means that verification failed. */
  const invalidInputExitCode = 2

  program
    .command('sync')
    .description('Bring PostgreSQL tables up to date with a running service. See docs/how-to/load-a-warehouse.md')
    .requiredOption('--service <url>', 'the URL of the service')
    .requiredOption('--key-file <file>', 'a file that contains an API key with the rooms:read and events:read scopes')
    .requiredOption('--to <url>', 'postgres://USER@HOST/DATABASE. The PG* variables supply the password and any omitted part')
    .option('--schema <name>', 'the schema of the tables', 'room_ledger')
    .option('--follow', 'keep running, and copy each change')
    .action(lazy(async () => (await import('./sync/sync.js')).sync))

  program
    .command('export')
    .description('Export events from a running service to a file (resumable). See docs/how-to/verify-an-export.md')
    .requiredOption('--url <url>', 'the URL of the service')
    .requiredOption('--out <file>', 'the output file, which is named FILE.part until it is complete')
    .option('--key-file <file>', 'a file that contains an API key with the audit:read scope')
    .option('--key-env <name>', 'an environment variable that contains the API key')
    .addOption(
      new Option('--format <format>', 'ndjson for a verifiable export, or csv for spreadsheets')
        .choices(['ndjson', 'csv'])
        .default('ndjson'),
    )
    .option('--bom', 'write a byte order mark (csv only)')
    .option('--room <id>', 'only events of this room')
    .option('--account <id>', 'only events with this account as owner, administrator, or actor')
    .option('--subject <id>', 'every event that an erasure of this account would change, for a data access request')
    .option('--from <time>', 'only events that happened at or after this time (RFC 3339 or Unix milliseconds)')
    .option('--to <time>', 'only events that happened before this time (RFC 3339 or Unix milliseconds)')
    .option('--types <names>', 'only these event types, separated by commas')
    .option('--consistent-with <checkpoint>', 'add a proof that the log grew from an older checkpoint: its file, or its size (ndjson only)')
    .option('--max-size <size>', 'stop if the export exceeds this size, such as 500M or 2G')
    .exitOverride(({ exitCode }) => process.exit(exitCode && invalidInputExitCode))
    .action(lazy(async () => (await import('./export/export.js')).exportEvents, { userErrorExitCode: invalidInputExitCode }))

  program
    .command('verify')
    .description('Verify offline that the ledger signed an export, and show changes to the past. See docs/how-to/verify-an-export.md')
    .argument('<export>', 'an evidence ZIP file or its extracted directory, an NDJSON export, or - for an export on standard input')
    .option('--key <key>', "the ledger's public key: a verifier string, or a file that contains one or a PEM key (default: the ZIP file's)")
    .option('--earlier <file>', 'the evidence or export that you kept from an earlier audit. A change that no erasure can make fails')
    .option('--checkpoint <file>', 'an earlier checkpoint, if you kept no export. The report marks what has changed since')
    .option('--rotations <file>', 'the response of GET /v1/audit/public-keys, which links an old key to the current one')
    .option('--origin <name>', 'the origin of the ledger that a PEM key belongs to')
    .option('--allow-unsealed', 'accept an export that has no seal, even though events may be missing from it')
    .option('--all-owner-changes', 'list every owner change and backdated fact, instead of the first 20')
    .option('--csv <file>', 'save the owner changes to a new CSV file')
    .option('--language <language>', 'the language of the report: en or zh')
    .exitOverride(({ exitCode }) => process.exit(exitCode && invalidInputExitCode))
    .action(
      lazy(
        async () => {
          const [{ verifyExportFile }, { createProgressReporter }] = await Promise.all([
            import('./verify.js'),
            import('./common/progress.js'),
          ])
          return (file: string, options: VerifyOptions) =>
            verifyExportFile(file, options, createProgressReporter(process.stderr, 'kB', 1024))
        },
        { userErrorExitCode: invalidInputExitCode },
      ),
    )

  const projections = program
    .command('projections')
    .description('Inspect or rebuild the projections of the ledger at EVENT_STORE_URL. See docs/reference/command-line.md')
  projections
    .command('list')
    .description('List the projection names')
    .action(lazy(async () => (await import('./projections.js')).listProjections))
  projections
    .command('status')
    .description('Show the status and position of each projection. Exits with code 1 if any is faulted or stopped')
    .option('--json', 'print JSON')
    .action(lazy(async () => (await import('./projections.js')).showProjectionStatus))
  projections
    .command('rebuild')
    .argument('<name>', 'a name from "projections list"')
    .description('Rebuild a projection from the beginning of the log and wait until it has caught up')
    .action(lazy(async () => (await import('./projections.js')).rebuildProjection))

  const webhooks = program
    .command('webhooks')
    .description('Manage the webhooks of a running service. See docs/reference/command-line.md#webhooks')
  const addWebhookCommand = (usage: string, description: string): Command =>
    webhooks
      .command(usage)
      .description(description)
      .requiredOption('--service <url>', 'the URL of the service')
      .requiredOption('--key-file <file>', 'a file that contains an API key with the events:read scope')
      .option('--json', 'print the response as JSON')
  const headersFileOption = '--headers-file <file>'
  const headersFileHelp = 'a file with lines of "Name: value"'
  const webhookAction = (name: keyof typeof Webhooks) =>
    lazy(async () => (await import('./webhooks/webhooks.js'))[name] as (...args: unknown[]) => unknown)
  addWebhookCommand('list', 'List the webhooks that the API key can access').action(webhookAction('listWebhooks'))
  addWebhookCommand('show <name>', 'Show the status of a webhook, its recent responses, and any rooms whose deliveries are blocked').action(
    webhookAction('showWebhook'),
  )
  addWebhookCommand('set <name>', 'Create a webhook and print its signing secret')
    .requiredOption('--url <url>', 'the URL to send events to, such as https://example.com/events')
    .option('--from <position>', 'where to start: start, now, a cursor, or a time', 'now')
    .option('--types <names>', 'only these event types, separated by commas')
    .option('--room <id>', 'only events of this room, by its exact ID')
    .option('--batch <number>', 'the maximum number of events per delivery, from 1 to 500')
    .option(headersFileOption, `${headersFileHelp}, to send with each delivery`)
    .action(webhookAction('setWebhook'))
  addWebhookCommand('move <name>', 'Change the URL and resume deliveries. The webhook keeps its undelivered events and its secret')
    .requiredOption('--url <url>', 'the new URL to send events to')
    .option(headersFileOption, `${headersFileHelp}. It is required if a webhook with headers moves to another origin`)
    .action(webhookAction('moveWebhook'))
  addWebhookCommand('headers <name>', 'Replace the headers that each delivery has, and retry failed deliveries immediately')
    .requiredOption(headersFileOption, `${headersFileHelp}. An empty file removes the headers`)
    .action(webhookAction('replaceWebhookHeaders'))
  addWebhookCommand('test <name>', 'Send a test event. Exits with code 1 if the delivery fails').action(webhookAction('testWebhook'))
  addWebhookCommand('pause <name>', 'Pause deliveries').action(webhookAction('pauseWebhook'))
  addWebhookCommand('resume <name>', 'Resume deliveries and retry failed ones immediately').action(webhookAction('resumeWebhook'))
  addWebhookCommand(
    'seek <name> <position>',
    'Continue deliveries from another position in the event feed: start, now, a cursor, or a timestamp',
  ).action(webhookAction('seekWebhook'))
  addWebhookCommand(
    'skip <name> [room]',
    'Skip a failing event so that later events for its room can be delivered (default: the longest-blocked room)',
  ).action(webhookAction('skipWebhookEvent'))
  addWebhookCommand('secret <name>', 'Create a new secret. The old one stays valid for 24 hours').action(
    webhookAction('rotateWebhookSecret'),
  )
  addWebhookCommand('attempts <name>', 'Show recent delivery attempts, newest first').action(webhookAction('listWebhookAttempts'))
  addWebhookCommand('delete <name>', 'Delete a webhook, and drop its undelivered events').action(webhookAction('deleteWebhook'))

  return groupCommands(resolveManualPaths(rejectRepeatedOptions(program)))
}
