import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { dirname, join, resolve as resolvePath } from 'node:path'
import { parse } from 'yaml'
import { root, toModel, type ComposeModel, type RawCompose } from './compose-model.js'

/** A minimal environment, so that the developer's variables and `.env` have no effect. It is just enough to find Compose and its plugins. */
const env = { PATH: process.env['PATH'], HOME: process.env['HOME'], DOCKER_CONFIG: process.env['DOCKER_CONFIG'] }
const commands: readonly (readonly [string, ...string[]])[] = [['docker', 'compose'], ['docker-compose']]

const run = ([program, ...first]: readonly [string, ...string[]], args: readonly string[], given = {}): string =>
  execFileSync(program, [...first, ...args], { cwd: root, env: { ...env, ...given }, encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] })

/** Finds Docker Compose 2 or later under either command name. Version 1 cannot be used here. */
const found = commands.find((command) => {
  try {
    return /^v?([2-9]|\d\d)/.test(run(command, ['version', '--short']))
  } catch {
    return false
  }
})

/** `docker compose`, `docker-compose`, or undefined if Compose is not installed. */
export const composeCommand = found?.join(' ')

/** The variables that a Compose file would read from `.env`. */
type Given = Readonly<Record<string, string>>

/** Resolves the file with Docker Compose. @throws Error with Compose's message if the file is invalid. */
export const resolveWithCompose = (profiles: readonly string[], file = 'docker-compose.yml', given: Given = {}): ComposeModel => {
  if (!found) {
    throw new Error('docker compose is not here')
  }
  // Passing the file name keeps Compose from loading a developer's override file.
  const args = ['-f', file, '--env-file', '/dev/null', ...profiles.flatMap((profile) => ['--profile', profile]), 'config']
  run(found, [...args, '--quiet'], given)
  return toModel(JSON.parse(run(found, [...args, '--format', 'json'], given)) as RawCompose)
}

/** Resolves the file without Docker. Supports YAML anchors, variables with defaults, included files, and profiles. */
export const resolveWithoutDocker = (profiles: readonly string[], file = 'docker-compose.yml', given: Given = {}): ComposeModel => {
  const raw = read(file, given)
  const isChosen = ({ profiles: own = [] }: { profiles?: string[] }): boolean =>
    own.length === 0 || own.some((one) => profiles.includes(one))
  const services = Object.fromEntries(Object.entries(raw.services).filter(([, service]) => isChosen(service)))
  return toModel({ ...raw, services })
}

const read = (file: string, given: Given): RawCompose => {
  const text = readFileSync(join(root, file), 'utf8')
  const filled = text.replace(/\$\{(\w+):[-?]([^}]*)\}/g, (_, name: string, otherwise: string) => given[name] ?? otherwise)
  const { include = [], ...raw } = parse(filled, { merge: true }) as RawCompose & { include?: string[] }
  const folder = join(root, dirname(file))
  const own = { ...raw, configs: mapFiles(raw.configs, (path) => resolvePath(folder, path)) }
  return include
    .map((other) => read(join(dirname(file), other), given))
    .reduce(
      (all, other) => ({
        services: { ...all.services, ...other.services },
        volumes: { ...all.volumes, ...other.volumes },
        configs: { ...all.configs, ...other.configs },
        secrets: { ...all.secrets, ...other.secrets },
      }),
      own,
    )
}

const mapFiles = (files: RawCompose['configs'] = {}, locate: (path: string) => string): RawCompose['configs'] =>
  Object.fromEntries(Object.entries(files).map(([name, { file }]) => [name, { file: locate(file) }]))

/** Uses Docker Compose if it is installed, and the parser otherwise. Prints which one it used, because the parser proves less. */
export const resolve = composeCommand ? resolveWithCompose : resolveWithoutDocker

export const logComposeResolver = (): void =>
  console.log(
    composeCommand
      ? `Compose file: checked by ${composeCommand}.`
      : 'Compose file: NO docker compose here; checked by reading the file, `docker compose config` was not run.',
  )
