import { BlockList } from 'node:net'
import type { DeliveryAllowlist } from '../../../src/deliveries/engine/target-allowlist.js'

export const emptyAllowlist: DeliveryAllowlist = { hosts: new Set(), networks: new BlockList() }
