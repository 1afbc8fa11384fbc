// Preload this into a program to simulate a port race: whenever the program closes a server, another server takes its port immediately.
import { Server } from 'node:net'

const { close } = Server.prototype
Server.prototype.close = function (...args) {
  const boundAddress = this.address()
  close.apply(this, args)
  if (boundAddress) {
    new Server()
      .on('error', () => undefined)
      .listen(boundAddress.port, boundAddress.address)
      .unref()
  }
  return this
}
