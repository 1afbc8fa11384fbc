import { openAuditLogWriter, openAuditLogReader, type AuditLog, type AuditLogOptions } from '../../src/log/audit-log.js'

/** Both halves in one thread. */
export const openAuditLog = async (options: AuditLogOptions): Promise<AuditLog> =>
  openAuditLogReader(await openAuditLogWriter(options), options)
