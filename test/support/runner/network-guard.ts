// Every test process loads this module, which restricts DNS lookups and connections to this machine. A test of a network guard
// must be safe even if the guard is broken, so no name server is queried and no other machine is contacted.
import dns from 'node:dns'
import { syncBuiltinESMExports } from 'node:module'
import net, { BlockList, isIP, isIPv6, Socket } from 'node:net'
import { hostname, networkInterfaces } from 'node:os'

const localInterfaces = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? [])
const localAddresses = new BlockList()
localAddresses.addSubnet('127.0.0.0', 8)
for (const address of ['::', '::1', '0.0.0.0', ...localInterfaces.map(({ address }) => address)]) {
  localAddresses.addAddress(address, isIPv6(address) ? 'ipv6' : 'ipv4')
}

/** The external IP addresses that code tried to connect to. All test files in a process share this list. */
export const foreignAddresses: string[] = []

const rejectExternalAddress = (socket: Socket, address = ''): void => {
  if (isIP(address) === 0 || localAddresses.check(address, isIPv6(address) ? 'ipv6' : 'ipv4')) {
    return
  }
  foreignAddresses.push(address)
  socket.destroy(Object.assign(new Error(`tests must not connect to ${address}`), { code: 'ENETUNREACH' }))
}

type Connect = (this: Socket, ...args: unknown[]) => Socket
type NormalizedArgs = readonly [options: { readonly host?: string }, ...unknown[]]
const { _normalizeArgs: normalize } = net as unknown as { readonly _normalizeArgs: (args: readonly unknown[]) => NormalizedArgs }
const originalConnect = Socket.prototype.connect as Connect
const guardedConnect: Connect = function (...args) {
  // Node may pass arguments that are already normalized. It aborts the connection if the socket is destroyed before the next step.
  const [{ host }] = Array.isArray(args[0]) ? (args[0] as unknown as NormalizedArgs) : normalize(args)
  this.on('lookup', (_error, address) => rejectExternalAddress(this, address))
  originalConnect.apply(this, args)
  rejectExternalAddress(this, host)
  return this
}
Socket.prototype.connect = guardedConnect as typeof Socket.prototype.connect

const canResolveLocally = (name: string): boolean => !name || isIP(name) > 0 || ['localhost', hostname()].includes(name)
const createNotFoundError = (name: string): Error =>
  Object.assign(new Error(`getaddrinfo ENOTFOUND ${name}`), { code: 'ENOTFOUND', syscall: 'getaddrinfo', hostname: name })
type Lookup = (name: string, ...rest: readonly unknown[]) => unknown
const originalLookup = dns.lookup as Lookup
const originalLookupAsync = dns.promises.lookup as Lookup
const guardedLookup: Lookup = (name, ...rest) =>
  canResolveLocally(name) ? originalLookup(name, ...rest) : process.nextTick(rest.at(-1) as () => void, createNotFoundError(name))
const guardedLookupAsync: Lookup = async (name, ...rest) => {
  if (!canResolveLocally(name)) {
    throw createNotFoundError(name)
  }
  return originalLookupAsync(name, ...rest)
}
/** gRPC also asks for a TXT record of each host name, and that query does not go through `lookup`. */
const guardedResolveTxt = (name: string): Promise<never> => Promise.reject(createNotFoundError(name))
Object.assign(dns, { lookup: guardedLookup })
Object.assign(dns.promises, { lookup: guardedLookupAsync, resolveTxt: guardedResolveTxt })
syncBuiltinESMExports()
