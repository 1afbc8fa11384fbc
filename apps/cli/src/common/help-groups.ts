import type { Command } from 'commander'

const commandsByGroup: Readonly<Record<string, readonly string[]>> = {
  'Set up and run:': ['init', 'serve', 'sandbox', 'doctor', 'connect', 'keys'],
  'Maintain the store:': ['backup', 'restore', 'migrate', 'projections'],
  'Complete the record:': ['adopt', 'import'],
  'Audit and privacy:': ['export', 'verify', 'erase', 'rotate-key'],
  'Feed other systems:': ['sync', 'webhooks'],
}

/** Groups the commands in `--help`. */
export const groupCommands = (program: Command): Command => {
  for (const [heading, names] of Object.entries(commandsByGroup)) {
    program.commands.filter((command) => names.includes(command.name())).forEach((command) => command.helpGroup(heading))
  }
  return program.commandsGroup('Help:').helpCommand(true)
}
