// Preload this into a program to simulate a port race: whenever the program closes a server, another server takes its port immediately.
import { Server } from 'node:net'

const { close } = Server.prototype
Server.prototype.close = function (...args) {
  const bound = this.address()
  close.apply(this, args)
  if (bound) {
    new Server()
      .on('error', () => undefined)
      .listen(bound.port, bound.address)
      .unref()
  }
  return this
}
