import type { Metadata } from '@grpc/grpc-js'
import type { InMemoryLog } from '../log/log.js'
import { isMetastream, toOriginalStreamName, type StreamMetadata } from '../log/stream-metadata.js'
import { failures } from '../wire/failures.js'

export interface User {
  readonly password: string
  readonly groups: readonly string[]
}

/** Users by name. If no users are configured, every call is allowed, as on a server in insecure mode. */
export type Users = Readonly<Record<string, User>>

export type StreamPermission = '$r' | '$w' | '$d'

export interface AccessControl {
  /** @throws Failure if the caller does not have the permission on the stream */
  check(call: Metadata, stream: string, right: StreamPermission): void
  /**
   * Checks access to projections, which requires either any authenticated user or a member of `$admins` or `$ops`.
   * @throws Failure for any other caller
   */
  checkUser(call: Metadata, requiredRole: 'anyUser' | 'admin'): void
  /** Denies the next calls on streams to users outside `$admins`, as a server does until it has loaded its access policy. */
  unloadPolicy(denials: number): void
  /** The number of calls that were denied because the policy was not loaded. */
  readonly startupDenialCount: number
}

const allUsersRole = '$all'
const adminRole = '$admins'

type Acl = StreamMetadata['acl']

/** Returns the default ACL that an administrator has written to `$settings`, if there is one. */
const getDefaultAcl = (log: InMemoryLog, stream: string): Acl => {
  const record = log.stream('$settings').at(-1)
  const settings = record && (JSON.parse(Buffer.from(record.data).toString('utf8')) as Readonly<Record<string, Acl>>)
  return settings?.[stream.startsWith('$') ? '$systemStreamAcl' : '$userStreamAcl']
}

/** Authenticates users by name and password, and authorizes them against the ACLs in stream metadata. */
export const createAccessControl = (log: InMemoryLog, users: Users | undefined): AccessControl => {
  const authenticate = (call: Metadata): readonly string[] => {
    const header = call.get('authorization')[0]
    if (header === undefined) {
      return [allUsersRole]
    }
    const [name = '', password] = Buffer.from(String(header).replace(/^Basic /, ''), 'base64')
      .toString('utf8')
      .split(/:(.*)/s)
    const user = users?.[name]
    if (!user || user.password !== password) {
      throw failures.unauthenticated()
    }
    return [allUsersRole, name, ...user.groups]
  }
  let remainingStartupDenials = 0
  let startupDenialCount = 0
  return {
    unloadPolicy: (denials) => void (remainingStartupDenials = denials),
    get startupDenialCount() {
      return startupDenialCount
    },
    checkUser: (call, requiredRole) => {
      if (!users) {
        return
      }
      const roles = authenticate(call)
      if (requiredRole === 'admin' ? !roles.includes(adminRole) && !roles.includes('$ops') : roles.length < 2) {
        throw failures.accessDenied()
      }
    },
    check: (call, stream, right) => {
      if (!users) {
        return
      }
      const roles = authenticate(call)
      if (roles.includes(adminRole)) {
        return
      }
      if (remainingStartupDenials > 0) {
        remainingStartupDenials -= 1
        startupDenialCount += 1
        throw failures.accessDenied()
      }
      const isMetadataStream = isMetastream(stream)
      const acl = log.metadata(isMetadataStream ? toOriginalStreamName(stream) : stream).acl ?? {}
      const permission = isMetadataStream && right !== '$d' ? right.replace('$', '$m') : right
      const allowedRoles =
        acl[permission] ??
        getDefaultAcl(log, isMetadataStream ? toOriginalStreamName(stream) : stream)?.[permission] ??
        (stream.startsWith('$') ? adminRole : allUsersRole)
      if (![allowedRoles].flat().some((role) => roles.includes(role))) {
        throw failures.accessDenied()
      }
    },
  }
}
