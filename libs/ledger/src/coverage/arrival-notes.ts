import { EventEmitter } from 'node:events'
import { mergeSpans } from '#room'
import type { ArrivalState } from './instance-file.js'
import { isConfigPart, mergeOutageRecords, type ArrivalEvidence, type Outage } from './outage.js'
import type { SignedRefusal } from './signatures.js'

/** What this instance has seen of the arrival of callbacks. `RunTracker` saves the notes, so they need no store, and survive a restart. */
export class ArrivalNotes extends EventEmitter<{ callback: []; refusal: []; proof: [] }> {
  constructor(private readonly current: ArrivalState) {
    super()
  }

  get state(): Readonly<ArrivalState> {
    return this.current
  }

  /** @param command Undefined unless the ledger requires the command, so that a sender cannot grow the notes. */
  noteCallback(command: string | undefined, at: number): void {
    this.noteEvidence('delivery', at)
    if (command !== undefined) {
      this.noteEvidence(`command:${command}`, at)
    }
    this.emit('callback')
  }

  noteEvidence(source: keyof ArrivalEvidence, at: number): void {
    if (source === 'configuration') {
      // Every heartbeat contains the evidence, so drop the entries that this one replaces.
      const entries = Object.entries(this.current.evidence)
      this.current.evidence = Object.fromEntries(entries.filter(([name, time]) => !isConfigPart(name) || time! > at))
    }
    this.current.evidence[source] = at
  }

  noteLoss(source: 'lostCreate' | 'lostAttribute', at: number): void {
    this.current.evidence[source] = Math.max(at, this.current.evidence[source] ?? at)
  }

  noteProof(proof: string): void {
    this.current.proofs = [...new Set([...this.current.proofs, proof])]
    this.emit('proof')
  }

  /** Notes the faults that the vendor's configuration has now, and forgets all others. */
  noteFaults(faultIds: readonly string[], at: number): void {
    this.current.faultsSince = Object.fromEntries(faultIds.map((id) => [id, Math.min(at, this.current.faultsSince[id] ?? at)]))
  }

  noteOutage(outage: Outage): void {
    this.current.outages = mergeOutageRecords([...this.current.outages, outage])
  }

  forgetOutages(stored: readonly Outage[]): void {
    this.current.outages = this.current.outages.filter((outage) => !stored.includes(outage))
  }

  noteRefusal(refusal: SignedRefusal): void {
    this.current.refusals = mergeSpans([...this.current.refusals, refusal])
    this.emit('refusal')
  }

  forgetRefusals(judged: readonly SignedRefusal[]): void {
    this.current.refusals = this.current.refusals.filter((refusal) => !judged.includes(refusal))
  }
}
