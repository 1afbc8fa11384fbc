import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { dirname, join, resolve as resolvePath } from 'node:path'
import { parse } from 'yaml'
import { withRequiredPrograms } from '../../support/runner/required-programs.js'
import { root, toModel, type ComposeModel, type RawCompose } from './compose-model.js'

/** A minimal environment, so that the developer's variables and `.env` have no effect. It is just enough to find Compose and its plugins. */
export const composeEnv = { PATH: process.env['PATH'], HOME: process.env['HOME'], DOCKER_CONFIG: process.env['DOCKER_CONFIG'] }
const commands: readonly (readonly [string, ...string[]])[] = [['docker', 'compose'], ['docker-compose']]

const run = ([program, ...subcommand]: readonly [string, ...string[]], args: readonly string[], variables = {}): string =>
  execFileSync(program, [...subcommand, ...args], {
    cwd: root,
    env: { ...composeEnv, ...variables },
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'pipe'],
  })

/** Finds Docker Compose 2 or later under either command name. Version 1 cannot be used here. */
const installedCommand = commands.find((command) => {
  try {
    return /^v?([2-9]|\d\d)/.test(run(command, ['version', '--short']))
  } catch {
    return false
  }
})

/** `docker compose`, `docker-compose`, or undefined if Compose is not installed. */
export const composeCommand = installedCommand?.join(' ')

/** The variables that a Compose file would read from `.env`. */
type ComposeVariables = Readonly<Record<string, string>>

/** Resolves the file with Docker Compose. @throws Error with Compose's message if the file is invalid. */
export const resolveWithCompose = (
  profiles: readonly string[],
  files: string | readonly string[] = 'docker-compose.yml',
  variables: ComposeVariables = {},
): ComposeModel => {
  if (!installedCommand) {
    throw new Error('Docker Compose is not installed.')
  }
  // Passing the file name keeps Compose from loading a developer's override file.
  const args = [
    ...[files].flat().flatMap((file) => ['-f', file]),
    '--env-file',
    '/dev/null',
    ...profiles.flatMap((profile) => ['--profile', profile]),
    'config',
  ]
  run(installedCommand, [...args, '--quiet'], variables)
  return toModel(JSON.parse(run(installedCommand, [...args, '--format', 'json'], variables)) as RawCompose)
}

/** Resolves the file without Docker. Supports YAML anchors, variables with defaults, included and extended files, and profiles. */
export const resolveWithoutDocker = (
  profiles: readonly string[],
  file = 'docker-compose.yml',
  variables: ComposeVariables = {},
): ComposeModel => {
  const raw = readComposeFile(file, variables)
  const isEnabled = ({ profiles: serviceProfiles = [] }: { profiles?: string[] }): boolean =>
    serviceProfiles.length === 0 || serviceProfiles.some((profile) => profiles.includes(profile))
  const services = Object.fromEntries(Object.entries(raw.services).filter(([, service]) => isEnabled(service)))
  return toModel({ ...raw, services })
}

const readComposeFile = (file: string, variables: ComposeVariables): RawCompose => {
  const text = readFileSync(join(root, file), 'utf8')
  const substitute = (source: string): string => {
    // Variables can be nested, and each pass resolves the innermost level.
    const result = source.replace(/\$\{(\w+):([-?+])([^{}]*)\}/g, (_, name: string, operator: string, operand: string) => {
      const value = variables[name] ?? ''
      return operator === '+' ? value && operand : value || operand
    })
    return result === source ? result : substitute(result)
  }
  const { include = [], ...raw } = parse(substitute(text), { merge: true }) as RawCompose & { include?: string[] }
  const directory = join(root, dirname(file))
  const services = Object.fromEntries(Object.entries(raw.services).map(([name, service]) => [name, withBaseService(service, variables)]))
  const mainFile = { ...raw, services, configs: mapFiles(raw.configs, (path) => resolvePath(directory, path)) }
  return include
    .map((includedPath) => readComposeFile(join(dirname(file), includedPath), variables))
    .reduce(
      (merged, includedFile) => ({
        services: { ...merged.services, ...includedFile.services },
        volumes: { ...merged.volumes, ...includedFile.volumes },
        configs: { ...merged.configs, ...includedFile.configs },
        secrets: { ...merged.secrets, ...includedFile.secrets },
      }),
      mainFile,
    )
}

/** Both services must have their variables in a list. */
const withBaseService = (service: RawCompose['services'][string], variables: ComposeVariables): RawCompose['services'][string] => {
  if (!service.extends) {
    return service
  }
  const base = readComposeFile(service.extends.file, variables).services[service.extends.service]!
  const environment = [base.environment, service.environment].flat() as string[]
  return { ...base, ...service, environment, volumes: [...base.volumes!, ...service.volumes!] }
}

const mapFiles = (files: RawCompose['configs'] = {}, resolveFile: (path: string) => string): RawCompose['configs'] =>
  Object.fromEntries(Object.entries(files).map(([name, { file }]) => [name, { file: resolveFile(file) }]))

/** Uses Docker Compose if it is installed, and the parser otherwise. */
export const resolveCompose = composeCommand ? resolveWithCompose : resolveWithoutDocker

/** Defines tests that need Docker Compose itself, because the parser validates less. */
export const withCompose = (defineTests: () => void): void =>
  withRequiredPrograms(['Docker Compose'], 'the Compose files', defineTests, () => composeCommand)
