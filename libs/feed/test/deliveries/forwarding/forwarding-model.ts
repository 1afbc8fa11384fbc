interface Callback {
  readonly number: number
  readonly room: string
  /** The targets that accepted the callback from the inbox. */
  readonly acceptedBy: string[]
}

/** The rules of "Changed URLs" in `docs/reference/callbacks.md`, stated with lists of callbacks instead of cursors. */
export class ForwardingModel {
  readonly callbacks: Callback[] = []
  /** True once two backlogs have been merged. The rules leave open whether that repeats a callback that was accepted from the inbox. */
  mayRepeat = false
  private names: readonly string[] = []
  private inbox: Callback[] = []
  /** The callbacks that each target has not accepted, including those of its absence. A replaced target has no entry. */
  private readonly unsent = new Map<string, Callback[]>()
  private readonly leftWithBacklog = new Set<string>()

  /** @returns The targets whose backlog this start leaves behind. */
  start(names: readonly string[]): string[] {
    const removed = this.names.filter((name) => !names.includes(name))
    const added = names.filter((name) => !this.names.includes(name))
    const isSwap = removed.length === 1 && added.length === 1
    const leftBehind = isSwap ? [] : removed.filter((name) => this.unsent.get(name).length > 0)
    if (isSwap) {
      this.replace(removed[0], added[0])
    }
    for (const name of added) {
      this.unsent.set(name, this.unsent.get(name) ?? [...this.inbox])
      this.leftWithBacklog.delete(name)
    }
    for (const name of leftBehind) {
      this.leftWithBacklog.add(name)
    }
    this.names = names
    this.inbox = []
    return leftBehind
  }

  receive(room: string): Callback {
    const callback = { number: this.callbacks.length, room, acceptedBy: [] }
    this.callbacks.push(callback)
    for (const unsent of this.unsent.values()) {
      unsent.push(callback)
    }
    return callback
  }

  receiveInInbox(room: string, rejectedRooms: Readonly<Record<string, readonly string[]>>): Callback {
    const callback = this.receive(room)
    callback.acceptedBy.push(...this.names.filter((name) => this.deliver(name, rejectedRooms[name]).length > 0))
    this.inbox.push(callback)
    return callback
  }

  /** @returns The numbers of the callbacks that the target accepts, oldest first. */
  deliver(name: string, rejectedRooms: readonly string[]): number[] {
    const { accepted = [], rejected = [] } = Object.groupBy(this.unsent.get(name), ({ room }) =>
      rejectedRooms.includes(room) ? 'rejected' : 'accepted',
    )
    this.unsent.set(name, rejected)
    return accepted.map(({ number }) => number)
  }

  private replace(removed: string, added: string): void {
    const inherited = this.unsent.get(removed)
    this.unsent.delete(removed)
    if (!this.leftWithBacklog.has(added)) {
      this.unsent.set(
        added,
        inherited.filter(({ acceptedBy }) => !acceptedBy.includes(added)),
      )
      return
    }
    this.mayRepeat ||= inherited.length > 0 && this.callbacks.some(({ acceptedBy }) => acceptedBy.length > 0)
    if (inherited[0]?.number < this.unsent.get(added)[0].number) {
      this.unsent.set(added, this.callbacks.slice(inherited[0].number))
    }
  }
}
