import { openAuditLogWriter, openAuditLogReader, type AuditLog, type AuditLogOptions } from '../../src/log/audit-log.js'

/** Opens the writer and the reader on the same thread. */
export const openAuditLog = async (options: AuditLogOptions): Promise<AuditLog> =>
  openAuditLogReader(await openAuditLogWriter(options), options)
