import { fastifyOptions, isIpInRanges, type Settings } from '#platform'

/** The Fastify options that the standby routes and the application share. */
export const buildServerOptions = ({ trustedProxies }: Settings) => ({
  ...fastifyOptions,
  // The vendor does not limit the length of account IDs, so path parameters are limited only by the maximum header size.
  routerOptions: { maxParamLength: fastifyOptions.http.maxHeaderSize },
  forceCloseConnections: 'idle' as const,
  trustProxy: trustedProxies ? (ip: string) => isIpInRanges(trustedProxies, ip) : false,
})
