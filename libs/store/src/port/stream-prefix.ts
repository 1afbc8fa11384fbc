/** Returns a stream's category prefix, such as `room-` for `room-demo`. Returns the whole name if it has no dash. */
export const getStreamPrefix = (stream: string): string => stream.slice(0, stream.indexOf('-') + 1) || stream
