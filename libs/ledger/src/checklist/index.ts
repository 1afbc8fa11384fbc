export { runChecklist } from './run-checklist.js'
export { checkDiskSpace, measureDisks } from './disk-space.js'
export { readLastBackupTime, shareLastBackupTime, writeLastBackupTime } from './last-backup.js'
