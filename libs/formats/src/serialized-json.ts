/** Characters from which bytes are sent faster than a text, which is copied twice on its way to the socket. */
const long = 8 * 1024

/** A value as JSON, to be sent again and again. The text takes a third of the value's memory, and is not written anew for each answer. */
export class SerializedJson<Value> {
  /** A long one as UTF-8. */
  readonly text: string | Uint8Array

  constructor(value: Value) {
    const text = JSON.stringify(value)
    this.text = text.length < long ? text : new TextEncoder().encode(text)
  }

  parse(): Value {
    return JSON.parse(typeof this.text === 'string' ? this.text : new TextDecoder().decode(this.text)) as Value
  }
}
