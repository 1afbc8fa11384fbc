import { Command, Query } from '@nestjs/cqrs'

/** A query for the bus, made of what is asked with. @example class FindRoom extends QueryWith<{ roomId: string }, Room> {} */
export abstract class QueryWith<Given, Answer> extends Query<Answer> {
  constructor(readonly given: Readonly<Given>) {
    super()
  }
}

export abstract class CommandWith<Given, Answer> extends Command<Answer> {
  constructor(readonly given: Readonly<Given>) {
    super()
  }
}
