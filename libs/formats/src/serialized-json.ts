/** JSON with at least this many characters is stored as a buffer. That is faster to send, because sending a string copies it twice. */
const minBufferLength = 8 * 1024

/**
 * A value that is serialized once so that it can be sent in many responses. The JSON takes about a third as much memory as the parsed
 * value.
 */
export class SerializedJson<Value> {
  /** The JSON as a string, or as UTF-8 bytes if it is long. */
  readonly text: string | Uint8Array

  /** @param json The serialized value, if the caller already has it. */
  constructor(value: Value, json: string | Uint8Array = JSON.stringify(value)) {
    this.text = typeof json === 'string' && json.length >= minBufferLength ? new TextEncoder().encode(json) : json
  }

  parse(): Value {
    return JSON.parse(typeof this.text === 'string' ? this.text : new TextDecoder().decode(this.text)) as Value
  }
}
