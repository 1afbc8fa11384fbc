import type { AuditLog } from '#audit'
import type { RoomIndex } from '#index'
import { maxCatchUpWaitMs, type HiddenEventLookup } from '#ledger'

/** Looks up hidden events in the Merkle tree, which has the ID of every event that it ever covered. */
export const createHiddenEventLookup = (roomIndex: RoomIndex, auditLog: AuditLog): HiddenEventLookup => ({
  isRestricted: roomIndex.isRestricted,
  findRecorded: async (eventIds) => {
    // If the tree is being rebuilt, use what it has so far. Recording a callback twice does less harm than losing it.
    await auditLog.catchUp(maxCatchUpWaitMs)
    return new Set(eventIds.filter((eventId) => auditLog.indexOf(eventId) !== undefined))
  },
})
