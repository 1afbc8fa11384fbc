import { keepAuditLog, readAuditLog, type AuditLog, type AuditLogOptions } from '../../src/log/audit-log.js'

/** Both halves in one thread. */
export const openAuditLog = async (options: AuditLogOptions): Promise<AuditLog> => readAuditLog(await keepAuditLog(options), options)
