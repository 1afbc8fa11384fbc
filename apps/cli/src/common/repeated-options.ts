import type { Command } from 'commander'

/** Makes every command stop if an option has two values, of which Commander would silently keep the last. No message quotes a value. */
export const rejectRepeatedOptions = (command: Command): Command => {
  for (const option of command.options) {
    const values = new Set<unknown>()
    command.on(`option:${option.name()}`, (value) => {
      if (values.add(value).size > 1) {
        command.error(`error: option '${option.long}' is given more than once, but takes one value. Nothing was done.`)
      }
    })
  }
  command.commands.forEach(rejectRepeatedOptions)
  return command
}
