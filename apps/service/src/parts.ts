import type { Service } from './compose.js'
import type { createSigningIn } from './console/signing-in.js'

// The parts that the modules are built on, in groups; `compose.ts` makes them and says what they hold.

/** Gives a class the members of a group, so that one name is both its type and the token by which Nest injects it. */
const Group = class {} as new <Members>() => Readonly<Members>

export abstract class Rooms extends Group<Service['rooms']> {}
export abstract class Operations extends Group<Service['operations']> {}
export abstract class Callbacks extends Group<Service['callbacks']> {}
export abstract class FeedServices extends Group<Service['feedServices']> {}
export abstract class Deliveries extends Group<Service['deliveries']> {}
export abstract class Audit extends Group<Service['audit']> {}
export abstract class SigningIn extends Group<Awaited<ReturnType<typeof createSigningIn>>> {}
