import { findPackageJSON } from 'node:module'
import { dirname, join } from 'node:path'
import type { Command } from 'commander'

const packageDirectory = dirname(findPackageJSON(import.meta.url)!)
const manualReference = /\. See (docs\/[^#\s]+)\S*$/

const withInstalledPath = (description: string): string =>
  description.replace(manualReference, (_, page: string) => `. See ${join(packageDirectory, page)}`)

/** Leaves pages of the manual out of the list of commands. A command's own help gives their full paths in the installed package. */
export const resolveManualPaths = (program: Command): Command => {
  for (const command of program.commands) {
    const description = command.description()
    command.summary(description.replace(manualReference, '')).description(withInstalledPath(description))
    for (const option of command.options) {
      option.description = withInstalledPath(option.description)
    }
  }
  return program
}
