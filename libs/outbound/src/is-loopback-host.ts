/**
 * Checks whether a host name refers to this machine. Requests to such a host must bypass the proxy, because the proxy would connect to the
 * machine that it runs on instead.
 * @param hostname A host name in the normalized form of `URL.hostname`.
 */
export const isLoopbackHost = (hostname: string): boolean =>
  /^((.+\.)?localhost\.?|127(\.\d+){3}|0\.0\.0\.0|\[::1?\]|\[::ffff:7f[\da-f]{2}:[\da-f]+\])$/.test(hostname)
