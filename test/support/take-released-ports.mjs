// Loaded before a program: a port that the system chose is taken as soon as the program gives it back, as another program may do.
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
