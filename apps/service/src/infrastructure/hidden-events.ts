import type { AuditLog } from '#audit'
import type { RoomIndex } from '#index'
import { maxCatchUpWaitMs, type HiddenEventLookup } from '#ledger'

/**
 * Creates a lookup for events that were recorded but that the store no longer returns, for example because their stream was truncated. It
 * uses the Merkle tree, which keeps the IDs of those events.
 */
export const createHiddenEventLookup = (roomIndex: RoomIndex, auditLog: AuditLog): HiddenEventLookup => ({
  isRestricted: roomIndex.isRestricted,
  findRecorded: async (eventIds) => {
    // If the tree is being rebuilt, continue with the partial tree after the timeout. Recording a callback twice is better than losing it.
    await auditLog.catchUp(maxCatchUpWaitMs)
    return new Set(eventIds.filter((eventId) => auditLog.indexOf(eventId) !== undefined))
  },
})
