/**
 * Checks whether a host is this machine. A proxy would connect to itself instead.
 * @param hostname normalized as in `URL.hostname`
 */
export const isLoopbackHost = (hostname: string): boolean =>
  /^((.+\.)?localhost\.?|127(\.\d+){3}|0\.0\.0\.0|\[::1?\]|\[::ffff:7f[\da-f]{2}:[\da-f]+\])$/.test(hostname)
