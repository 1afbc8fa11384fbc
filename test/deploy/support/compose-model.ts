import { resolve } from 'node:path'
import { fileURLToPath } from 'node:url'

export const root = fileURLToPath(new URL('../../..', import.meta.url))

export interface Mount {
  readonly type: string
  /** A volume's name, or the absolute path of a file. */
  readonly source: string
  readonly target: string
  readonly readOnly: boolean
}

/** The parts of a resolved Compose service that the tests check. */
export interface ComposeService {
  readonly image: string
  /** Whether the service runs the image that is built from this repository. */
  readonly built: boolean
  readonly buildsImage: boolean
  readonly environment: Readonly<Record<string, string>>
  readonly user: string | undefined
  readonly readOnly: boolean
  readonly tmpfs: readonly string[]
  readonly capAdd: readonly string[]
  readonly capDrop: readonly string[]
  readonly securityOpt: readonly string[]
  readonly networkMode: string | undefined
  readonly restart: string | undefined
  /** Whether the service has both a memory limit and a process limit. */
  readonly hasResourceLimits: boolean
  readonly entrypoint: readonly string[] | undefined
  readonly healthcheck: readonly string[] | undefined
  /** Maps each dependency's name to its start condition. */
  readonly dependsOn: Readonly<Record<string, string>>
  readonly mounts: readonly Mount[]
  /** Each entry has the form `address:hostPort:containerPort`. */
  readonly ports: readonly string[]
}

export interface ComposeModel {
  readonly services: Readonly<Record<string, ComposeService>>
  readonly volumes: readonly string[]
}

interface RawService {
  extends?: { file: string; service: string }
  image?: string
  build?: unknown
  pull_policy?: string
  environment?: Record<string, unknown> | string[]
  user?: string
  read_only?: boolean
  tmpfs?: string[]
  cap_add?: string[]
  cap_drop?: string[]
  security_opt?: string[]
  network_mode?: string
  restart?: string
  mem_limit?: string
  pids_limit?: number
  entrypoint?: string[] | null
  healthcheck?: { test: string[] }
  depends_on?: Record<string, { condition: string }>
  volumes?: (string | { type: string; source: string; target: string; read_only?: boolean })[]
  configs?: { source: string; target: string }[]
  secrets?: { source: string; target: string }[]
  ports?: (string | { host_ip?: string; published: string; target: number })[]
}

/** The contents of a Compose file after variable substitution, either from Compose's output or parsed directly. */
export interface RawCompose {
  services: Record<string, RawService & { profiles?: string[] }>
  volumes?: Record<string, unknown>
  configs?: Record<string, { file: string }>
  secrets?: Record<string, { file: string }>
}

export const toModel = ({ services, volumes = {}, configs = {}, secrets = {} }: RawCompose): ComposeModel => {
  const toFileMounts = (definitions: Record<string, { file: string }>, references: RawService['configs'] = []): Mount[] =>
    references.map(({ source, target }) => ({
      type: 'file',
      source: resolve(root, definitions[source]?.file ?? source),
      target,
      readOnly: true,
    }))
  const toService = (raw: RawService): ComposeService => ({
    image: raw.image ?? '',
    built: raw.build !== undefined || raw.pull_policy === 'never',
    buildsImage: raw.build !== undefined,
    environment: toEnvironment(raw.environment),
    user: raw.user,
    readOnly: raw.read_only ?? false,
    tmpfs: raw.tmpfs ?? [],
    capAdd: raw.cap_add ?? [],
    capDrop: raw.cap_drop ?? [],
    securityOpt: raw.security_opt ?? [],
    networkMode: raw.network_mode,
    restart: raw.restart,
    hasResourceLimits: raw.mem_limit !== undefined && raw.pids_limit !== undefined,
    entrypoint: raw.entrypoint ?? undefined,
    healthcheck: raw.healthcheck?.test,
    dependsOn: Object.fromEntries(Object.entries(raw.depends_on ?? {}).map(([name, { condition }]) => [name, condition])),
    mounts: [...(raw.volumes ?? []).map(toMount), ...toFileMounts(configs, raw.configs), ...toFileMounts(secrets, raw.secrets)],
    ports: (raw.ports ?? []).map((port) => (typeof port === 'string' ? port : `${port.host_ip}:${port.published}:${port.target}`)),
  })
  return {
    services: Object.fromEntries(Object.entries(services).map(([name, raw]) => [name, toService(raw)])),
    volumes: Object.keys(volumes).toSorted(),
  }
}

const toEnvironment = (variables: RawService['environment'] = {}): Record<string, string> => {
  const entries = Array.isArray(variables) ? variables.map((line) => line.split(/=(.*)/)) : Object.entries(variables)
  return Object.fromEntries(entries.map(([name, value]) => [name, String(value)]))
}

const toMount = (volume: NonNullable<RawService['volumes']>[number]): Mount => {
  if (typeof volume !== 'string') {
    return { type: volume.type, source: volume.source, target: volume.target, readOnly: volume.read_only ?? false }
  }
  const [source = '', target = '', mode] = volume.split(':')
  const isPath = /^[./~]/.test(source)
  return { type: isPath ? 'bind' : 'volume', source: isPath ? resolve(root, source) : source, target, readOnly: mode === 'ro' }
}
