/** A value as JSON, to be sent again and again. The text takes a third of the value's memory, and is not written anew for each answer. */
export class JsonText<Value> {
  readonly text: string

  constructor(value: Value) {
    this.text = JSON.stringify(value)
  }

  parse(): Value {
    return JSON.parse(this.text) as Value
  }
}
