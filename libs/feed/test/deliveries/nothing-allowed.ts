import { BlockList } from 'node:net'
import type { Allowed } from '../../src/deliveries/allowed.js'

export const nothingAllowed: Allowed = { hosts: new Set(), networks: new BlockList() }
