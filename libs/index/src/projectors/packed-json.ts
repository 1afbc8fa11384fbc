import { formatUuid, isPackableTime, isUuid, numberToTime, timeToNumber } from './packed-columns.js'
import { vocabulary } from './vocabulary.js'

// A binary form of JSON for index rows, which consist mostly of field names, times, and UUIDs. It takes about a third of the space. Rows
// are too short for a general compressor, and they share no text, so deleting a row deletes all of its data.

/** Each value starts with one of these bytes. Arrays, objects, strings, and JSON text continue up to `endTag`. */
const nullTag = 0
const falseTag = 1
const trueTag = 2
const arrayTag = 3
const objectTag = 4
const stringTag = 5
const timeTag = 6
const uuidTag = 7
const uint8Tag = 8
const int32Tag = 9
const floatTag = 10
/** JSON text, for the rare values that no other tag preserves. */
const jsonTag = 11
/** The tags from here on refer to an earlier string of the same row. */
const firstRepeatTag = 12
/** The tags from here on refer to the vocabulary. */
const firstWordTag = 79
/** This byte never occurs in UTF-8. */
const endTag = 255

const timeBytes = 6
const uuidBytes = 16
const wordTags = new Map(vocabulary.map((word, index) => [word, firstWordTag + index]))

class Packer {
  private bytes = Buffer.allocUnsafe(256)
  private length = 0
  private readonly strings: string[] = []

  pack(value: unknown): Buffer {
    this.writeValue(value)
    return this.bytes.subarray(0, this.length)
  }

  private writeValue(value: unknown): void {
    if (typeof value === 'string') {
      this.writeString(value)
    } else if (typeof value === 'number' && Number.isFinite(value)) {
      this.writeNumber(value)
    } else if (typeof value === 'boolean') {
      this.writeTag(value ? trueTag : falseTag)
    } else if (typeof value !== 'object' || value === null) {
      this.writeTag(nullTag)
    } else if (Array.isArray(value)) {
      this.writeTag(arrayTag)
      for (const item of value) {
        this.writeValue(item)
      }
      this.writeTag(endTag)
    } else {
      this.writeObject(value as Record<string, unknown>)
    }
  }

  private writeObject(object: Record<string, unknown>): void {
    // Assigning this field while unpacking would set the object's prototype.
    if (Object.hasOwn(object, '__proto__')) {
      return this.writeText(jsonTag, JSON.stringify(object))
    }
    this.writeTag(objectTag)
    for (const name in object) {
      const value = object[name]
      if (value !== undefined) {
        this.writeString(name)
        this.writeValue(value)
      }
    }
    this.writeTag(endTag)
  }

  private writeNumber(value: number): void {
    if (value === (value & 0xff)) {
      this.writeTag(uint8Tag, 1)
      this.bytes[this.length++] = value
    } else if (value === (value | 0)) {
      this.writeTag(int32Tag, 4)
      this.length = this.bytes.writeInt32LE(value, this.length)
    } else {
      this.writeTag(floatTag, 8)
      this.length = this.bytes.writeDoubleLE(value, this.length)
    }
  }

  private writeString(text: string): void {
    const wordTag = wordTags.get(text)
    if (wordTag !== undefined) {
      return this.writeTag(wordTag)
    }
    const earlierIndex = this.strings.indexOf(text)
    if (earlierIndex >= 0) {
      return this.writeTag(firstRepeatTag + earlierIndex)
    }
    if (!text.isWellFormed()) {
      return this.writeText(jsonTag, JSON.stringify(text))
    }
    if (firstRepeatTag + this.strings.length < firstWordTag) {
      this.strings.push(text)
    }
    if (isPackableTime(text)) {
      this.writeTag(timeTag, timeBytes)
      this.length = this.bytes.writeUIntLE(timeToNumber(text), this.length, timeBytes)
    } else if (isUuid(text)) {
      this.writeTag(uuidTag, uuidBytes)
      this.length += this.bytes.write(text.replaceAll('-', ''), this.length, 'hex')
    } else {
      this.writeText(stringTag, text)
    }
  }

  private writeText(tag: number, text: string): void {
    this.writeTag(tag, 3 * text.length)
    this.length += this.bytes.write(text, this.length)
    this.writeTag(endTag)
  }

  /** Also makes room for the content that follows the tag. */
  private writeTag(tag: number, maxContentBytes = 0): void {
    const neededBytes = this.length + 1 + maxContentBytes
    if (neededBytes > this.bytes.length) {
      this.bytes = Buffer.concat([this.bytes], 2 * neededBytes)
    }
    this.bytes[this.length++] = tag
  }
}

class Unpacker {
  private readonly bytes: Buffer
  private offset = 0
  private readonly strings: string[] = []

  constructor({ buffer, byteOffset, length }: Uint8Array) {
    this.bytes = Buffer.from(buffer, byteOffset, length)
  }

  readValue(): unknown {
    const tag = this.bytes[this.offset++]!
    if (tag >= firstRepeatTag) {
      return tag >= firstWordTag ? vocabulary[tag - firstWordTag] : this.strings[tag - firstRepeatTag]
    }
    switch (tag) {
      case nullTag:
        return null
      case falseTag:
      case trueTag:
        return tag === trueTag
      case arrayTag:
        return this.readArray()
      case objectTag:
        return this.readObject()
      case stringTag:
        return this.remember(this.readText())
      case timeTag:
        return this.remember(numberToTime(this.bytes.readUIntLE(this.advance(timeBytes), timeBytes)))
      case uuidTag:
        return this.remember(formatUuid(this.bytes.toString('hex', this.advance(uuidBytes), this.offset)))
      case uint8Tag:
        return this.bytes[this.offset++]
      case int32Tag:
        return this.bytes.readInt32LE(this.advance(4))
      case floatTag:
        return this.bytes.readDoubleLE(this.advance(8))
      case jsonTag:
        return JSON.parse(this.readText())
      default:
        throw new RangeError('A row of a read model is incomplete. Delete the derived directory to rebuild it.')
    }
  }

  private readArray(): unknown[] {
    const items: unknown[] = []
    while (this.bytes[this.offset] !== endTag) {
      items.push(this.readValue())
    }
    this.offset += 1
    return items
  }

  private readObject(): object {
    const object: Record<string, unknown> = {}
    while (this.bytes[this.offset] !== endTag) {
      const name = this.readValue() as string
      object[name] = this.readValue()
    }
    this.offset += 1
    return object
  }

  private readText(): string {
    const start = this.offset
    let end = start
    while (end < this.bytes.length && this.bytes[end] !== endTag) {
      end += 1
    }
    this.offset = end + 1
    return this.bytes.toString(undefined, start, end)
  }

  private remember(text: string): string {
    this.strings.push(text)
    return text
  }

  /** Returns the offset before the move. */
  private advance(bytes: number): number {
    this.offset += bytes
    return this.offset - bytes
  }
}

/** Packs plain data. Unpacking it gives the same result as `JSON.parse(JSON.stringify(value))`. */
export const packJson = (value: unknown): Buffer => new Packer().pack(value)

export const unpackJson = <Value>(bytes: Uint8Array): Value => new Unpacker(bytes).readValue() as Value
