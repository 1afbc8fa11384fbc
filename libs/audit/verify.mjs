// Checks whether an export is what a Room Ledger wrote: node verify.mjs EXPORT.ndjson --key KEY
// It runs on any Node from 20 on, reads the files that it is given, and connects to nothing.
// Made by `npm run verifier` from apps/cli/src/verifier.ts.
var hash = (algorithm, data, encoding) => createHash(algorithm).update(data).digest(encoding === "buffer" ? void 0 : encoding);
import { parseArgs } from "node:util";
import { createHash, createPublicKey, verify } from "node:crypto";
import { createReadStream, existsSync, readFileSync, statSync } from "node:fs";
import { isUtf8 } from "node:buffer";
// \0rolldown/runtime.js
var __create = Object.create;
var __defProp = Object.defineProperty;
var __getOwnPropDesc = Object.getOwnPropertyDescriptor;
var __getOwnPropNames = Object.getOwnPropertyNames;
var __getProtoOf = Object.getPrototypeOf;
var __hasOwnProp = Object.prototype.hasOwnProperty;
var __commonJSMin = (cb, mod) => () => (mod || (cb((mod = { exports: {} }).exports, mod, mod.exports), cb = null), mod.exports);
var __copyProps = (to, from, except, desc) => {
	if (from && typeof from === "object" || typeof from === "function") for (var keys = __getOwnPropNames(from), i = 0, n = keys.length, key; i < n; i++) {
		key = keys[i];
		if (!__hasOwnProp.call(to, key) && key !== except) __defProp(to, key, {
			get: ((k) => from[k]).bind(null, key),
			enumerable: !(desc = __getOwnPropDesc(from, key)) || desc.enumerable
		});
	}
	return to;
};
var __toESM = (mod, isNodeMode, target) => (target = mod != null ? __create(__getProtoOf(mod)) : {}, __copyProps(isNodeMode || !mod || !mod.__esModule || !__hasOwnProp.call(mod, "default") ? __defProp(target, "default", {
	value: mod,
	enumerable: true
}) : target, mod));
// libs/platform/src/observability/plain-text.ts
/**
* Characters that a terminal obeys, or does not show: control characters but the line feed, changes of direction and all else that only
* formats, line separators, halves of surrogate pairs.
*/
var unseen = /[^\P{Cc}\n]|[\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/gu;
var escapeUnits = (text) => Array.from({ length: text.length }, (_, at) => `\\u${text.charCodeAt(at).toString(16).padStart(4, "0")}`).join("");
/** A text that may hold anything, as it may reach a terminal: `\u202e` in place of the character, which JSON reads as the same. */
var plainText = (text) => text.replace(unseen, escapeUnits);
// apps/cli/src/run-command.ts
/** The request cannot be carried out, for a reason that the user can remove. The message is meant for the user and holds no secret. */
var Refused = class extends Error {
	name = "Refused";
};
/** Runs a command, which returns its exit code (none: 0). @param refused exit code when it throws `Refused`; any other error is 1 */
var runCommand = async (command, refused = 1) => {
	try {
		const exitCode = await command();
		if (typeof exitCode === "number") process.exitCode = exitCode;
	} catch (error) {
		fail(error, error instanceof Refused ? refused : 1);
	}
};
/** Reports why a command fails, without a stack trace, and sets the exit code. */
var fail = (error, exitCode) => {
	complain(error.message.split("\n").map((line) => `${/^ */.exec(line)[0]}${oneLine(line)}`).join("\n"));
	process.exitCode = exitCode;
};
var reasonOf = (error) => {
	const { code, name, cause } = error;
	return String(cause?.code ?? (typeof code === "string" ? code : name));
};
/** Prints a result. Control characters from files, stores or answers do not reach the terminal. */
var print = (text) => void process.stdout.write(plainText(text));
/** The same on standard error, with a line break. */
var complain = (message) => void process.stderr.write(`${plainText(message)}\n`);
/** Text from outside may hold line breaks; within a line it must not. */
var oneLine = (text) => text.replace(/[\p{Cc}\s]+/gu, " ").trim();
// libs/audit/src/crypto/index.ts
/** The same memory as `Bytes`. */
var viewOf = ({ buffer, byteOffset, byteLength }) => Buffer.from(buffer, byteOffset, byteLength);
/** The bytes of all, copied. */
var joined = (parts) => Buffer.concat(parts);
var areEqual = (a, b) => Buffer.compare(a, b) === 0;
/** UTF-8. */
var bytesOf$1 = (text) => Buffer.from(text);
/** The text of bytes in UTF-8, with its byte order mark; undefined where they are something else. */
var textOf$1 = (bytes) => isUtf8(bytes) ? viewOf(bytes).toString() : void 0;
var toBase64 = (bytes) => viewOf(bytes).toString("base64");
/** Takes more than one spelling of the same bytes. @returns undefined, or some other bytes, for a text that is not base64 */
var decodeBase64 = (text) => Buffer.from(text, "base64");
/** SHA-256; a text counts as UTF-8. The bytes lie in Node's pool: memory of their own would cost more than the hash. */
var sha256 = (data) => Buffer.from(hash("sha256", data, "binary"), "binary");
var createSum = () => createHash("sha256");
/** @param raw 32 bytes */
var publicKeyOf = (raw) => createPublicKey({
	key: {
		kty: "OKP",
		crv: "Ed25519",
		x: viewOf(raw).toString("base64url")
	},
	format: "jwk"
});
/** The 32 bytes of a key; undefined for a private one, and one of another kind. */
var rawKeyOf = (key) => key.type === "public" && key.asymmetricKeyType === "ed25519" ? Buffer.from(key.export({ format: "jwk" }).x, "base64url") : void 0;
var isSignedBy = (key, body, signature) => verify(null, body, key, signature);
// libs/audit/src/export/verify/lines-of.ts
/** Bytes. No line of an export is longer; one that is longer is not held in memory. */
var maxLine = 268435456;
/**
* The lines of an export, as the ledger wrote them: other line ends, a byte order mark, UTF-16 and blank lines at the end are what
* editors, shells and mail make of a file, not its content.
*/
async function* linesOf(pieces) {
	let blank = [];
	let isBegun = false;
	for await (const line of cutLines(withLineFeeds(inUtf8(pieces)))) {
		if (line.bytes.every((byte) => byte === space || byte === tab)) {
			if (blank.length < maxBlank) blank.push(line);
			continue;
		}
		yield* blank;
		blank = [];
		isBegun = true;
		yield line;
	}
	if (!isBegun) yield* blank;
}
var [tab, lineFeed, carriageReturn, space] = [
	9,
	10,
	13,
	32
];
/** Lines that are held in memory. More of them between others are a finding anyway. */
var maxBlank = 1e3;
/** Without a byte order mark, and in UTF-8 where the mark says UTF-16. */
async function* inUtf8(pieces) {
	let decoder;
	let beginning = viewOf(/* @__PURE__ */ new Uint8Array());
	for await (const piece of pieces) {
		let bytes = viewOf(piece);
		if (beginning) {
			bytes = joined([beginning, bytes]);
			beginning = bytes.length < 3 ? bytes : void 0;
			if (beginning) continue;
			const [first, second, third] = bytes;
			if (first === 255 && second === 254) decoder = new TextDecoder("utf-16le");
			else if (first === 254 && second === 255) decoder = new TextDecoder("utf-16be");
			else if (first === 239 && second === 187 && third === 191) bytes = bytes.subarray(3);
		}
		yield decoder ? bytesOf$1(decoder.decode(bytes, { stream: true })) : bytes;
	}
	if (beginning) yield beginning;
	if (decoder) yield bytesOf$1(decoder.decode());
}
/** With a line feed for each carriage return, or several, and the line feed behind them. JSON holds none but at the end of a line. */
async function* withLineFeeds(pieces) {
	let isAfterReturn = false;
	for await (const piece of pieces) {
		if (!isAfterReturn && !piece.includes(carriageReturn)) {
			yield piece;
			continue;
		}
		const bytes = new Uint8Array(piece.length);
		let length = 0;
		for (const byte of piece) {
			const isEnd = byte === carriageReturn || byte === lineFeed;
			if (!isEnd || !isAfterReturn) bytes[length++] = isEnd ? lineFeed : byte;
			isAfterReturn = byte === carriageReturn;
		}
		yield viewOf(bytes.subarray(0, length));
	}
}
/** Cuts bytes into lines, with no more in memory than the line and the piece that it is in. Reading ends in a line that is too long. */
async function* cutLines(pieces) {
	let begun = [];
	let length = 0;
	for await (const piece of pieces) {
		const bytes = viewOf(piece);
		let from = 0;
		for (let at; (at = bytes.indexOf(lineFeed, from)) >= 0; from = at + 1) {
			const rest = bytes.subarray(from, at);
			yield {
				bytes: begun.length === 0 ? rest : joined([...begun, rest]),
				ended: true
			};
			begun = [];
			length = 0;
		}
		if (from < bytes.length) begun.push(joined([bytes.subarray(from)]));
		length += bytes.length - from;
		if (length > maxLine) break;
	}
	if (length > 0) yield {
		bytes: joined(begun),
		ended: false
	};
}
var roomPrefix = `room-`;
var roomStreamOf = (roomId) => `${roomPrefix}${roomId}`;
// libs/audit/src/export/filter.ts
var isFiltered = (filter) => Object.values(filter).some((value) => value !== void 0);
/** One room without any other filter: then a hole in the revisions of its stream is a hole in the export. */
var isWholeRoom = ({ roomId, ...others }) => roomId !== void 0 && !isFiltered(others);
/** Tests an event against the filter. An event without a time is in no export that asks for a time. */
var matches = ({ roomId, account, from, to, types }, { stream, type, data, metadata }) => {
	if (roomId !== void 0 && stream !== roomStreamOf(roomId)) return false;
	if (types && !types.includes(type)) return false;
	const at = metadata["occurredAt"];
	if (from !== void 0 && !(typeof at === "string" && at >= from)) return false;
	if (to !== void 0 && !(typeof at === "string" && at < to)) return false;
	if (account === void 0) return true;
	const paths = [
		"owner",
		"from",
		"to",
		"lastInfo.owner",
		"parameters.owner",
		"parameters.newOwner"
	];
	const admins = fieldOf(data, "admins");
	return [
		...paths.map((path) => fieldOf(data, path)),
		fieldOf(metadata, "actor.id"),
		...Array.isArray(admins) ? admins : []
	].includes(account);
};
/** A field of a JSON value by its path, such as `actor.id`; undefined where there is none. */
var fieldOf = (value, path) => path.split(".").reduce((inner, name) => inner?.[name], value);
/**
* The commitments in the record of an erasure (docs/reference/audit-format.md); undefined for any other event. `remains`: base64 of the
* SHA-256 of what is left of each event.
*/
var recordOf = ({ data, metadata }) => {
	const [erasureId, remains] = [fieldOf(data, "erasureId"), fieldOf(metadata, "remains")];
	return typeof erasureId === "string" && Array.isArray(remains) ? {
		erasureId,
		remains
	} : void 0;
};
/**
* Chooses the events of an export, given each in recorded order. An export that holds an erased event also holds the records of
* that erasure that come later, whatever its types, times and account: only they show that nobody emptied the event by hand.
*/
var createSelection = (filter) => {
	/** Erasures of events that were taken, and whether a record of each was. */
	const erasures = /* @__PURE__ */ new Map();
	const isNeeded = (event) => {
		const record = recordOf(event);
		return record !== void 0 && erasures.has(record.erasureId) && matches({ roomId: filter.roomId }, event);
	};
	return {
		takes: (event) => {
			const isRecord = isNeeded(event);
			if (!isRecord && !matches(filter, event)) return false;
			if (isRecord) erasures.set(fieldOf(event.data, "erasureId"), true);
			const erasure = fieldOf(event.metadata, "erasure.id");
			if (typeof erasure === "string" && !erasures.has(erasure)) erasures.set(erasure, false);
			return true;
		},
		/** True if an event records an erasure whose events are in the export. */
		isNeeded,
		hasErased: () => erasures.size > 0,
		/** True if the export holds events of an erasure, but no record of it. */
		lacksRecordOf: (erasureId) => erasures.get(erasureId) === false
	};
};
// libs/audit/src/base64.ts
/**
* Reads base64 as RFC 4648 §4 writes it, and nothing else: padded, no line breaks, no bits left over. A lenient decoder
* would take two texts for the same bytes, and so let a character be altered unseen.
*/
var fromBase64 = (text) => {
	const bytes = decodeBase64(text);
	return bytes && toBase64(bytes) === text ? bytes : void 0;
};
var configure = (/* @__PURE__ */ __toESM((/* @__PURE__ */ __commonJSMin(((exports, module) => {
	var { hasOwnProperty } = Object.prototype;
	var stringify = configure();
	stringify.configure = configure;
	stringify.stringify = stringify;
	stringify.default = stringify;
	exports.stringify = stringify;
	exports.configure = configure;
	module.exports = stringify;
	var strEscapeSequencesRegExp = /[\u0000-\u001f\u0022\u005c\ud800-\udfff]/;
	function strEscape(str) {
		if (str.length < 5e3 && !strEscapeSequencesRegExp.test(str)) return `"${str}"`;
		return JSON.stringify(str);
	}
	function sort(array, comparator) {
		if (array.length > 200 || comparator) return array.sort(comparator);
		for (let i = 1; i < array.length; i++) {
			const currentValue = array[i];
			let position = i;
			while (position !== 0 && array[position - 1] > currentValue) {
				array[position] = array[position - 1];
				position--;
			}
			array[position] = currentValue;
		}
		return array;
	}
	var typedArrayPrototypeGetSymbolToStringTag = Object.getOwnPropertyDescriptor(Object.getPrototypeOf(Object.getPrototypeOf(/* @__PURE__ */ new Int8Array())), Symbol.toStringTag).get;
	function isTypedArrayWithEntries(value) {
		return typedArrayPrototypeGetSymbolToStringTag.call(value) !== void 0 && value.length !== 0;
	}
	function stringifyTypedArray(array, separator, maximumBreadth) {
		if (array.length < maximumBreadth) maximumBreadth = array.length;
		const whitespace = separator === "," ? "" : " ";
		let res = `"0":${whitespace}${array[0]}`;
		for (let i = 1; i < maximumBreadth; i++) res += `${separator}"${i}":${whitespace}${array[i]}`;
		return res;
	}
	function getCircularValueOption(options) {
		if (hasOwnProperty.call(options, "circularValue")) {
			const circularValue = options.circularValue;
			if (typeof circularValue === "string") return `"${circularValue}"`;
			if (circularValue == null) return circularValue;
			if (circularValue === Error || circularValue === TypeError) return { toString() {
				throw new TypeError("Converting circular structure to JSON");
			} };
			throw new TypeError("The \"circularValue\" argument must be of type string or the value null or undefined");
		}
		return "\"[Circular]\"";
	}
	function getDeterministicOption(options) {
		let value;
		if (hasOwnProperty.call(options, "deterministic")) {
			value = options.deterministic;
			if (typeof value !== "boolean" && typeof value !== "function") throw new TypeError("The \"deterministic\" argument must be of type boolean or comparator function");
		}
		return value === void 0 ? true : value;
	}
	function getBooleanOption(options, key) {
		let value;
		if (hasOwnProperty.call(options, key)) {
			value = options[key];
			if (typeof value !== "boolean") throw new TypeError(`The "${key}" argument must be of type boolean`);
		}
		return value === void 0 ? true : value;
	}
	function getPositiveIntegerOption(options, key) {
		let value;
		if (hasOwnProperty.call(options, key)) {
			value = options[key];
			if (typeof value !== "number") throw new TypeError(`The "${key}" argument must be of type number`);
			if (!Number.isInteger(value)) throw new TypeError(`The "${key}" argument must be an integer`);
			if (value < 1) throw new RangeError(`The "${key}" argument must be >= 1`);
		}
		return value === void 0 ? Infinity : value;
	}
	function getItemCount(number) {
		if (number === 1) return "1 item";
		return `${number} items`;
	}
	function getUniqueReplacerSet(replacerArray) {
		const replacerSet = /* @__PURE__ */ new Set();
		for (const value of replacerArray) if (typeof value === "string" || typeof value === "number") replacerSet.add(String(value));
		return replacerSet;
	}
	function getStrictOption(options) {
		if (hasOwnProperty.call(options, "strict")) {
			const value = options.strict;
			if (typeof value !== "boolean") throw new TypeError("The \"strict\" argument must be of type boolean");
			if (value) return (value) => {
				let message = `Object can not safely be stringified. Received type ${typeof value}`;
				if (typeof value !== "function") message += ` (${value.toString()})`;
				throw new Error(message);
			};
		}
	}
	function configure(options) {
		options = { ...options };
		const fail = getStrictOption(options);
		if (fail) {
			if (options.bigint === void 0) options.bigint = false;
			if (!("circularValue" in options)) options.circularValue = Error;
		}
		const circularValue = getCircularValueOption(options);
		const bigint = getBooleanOption(options, "bigint");
		const deterministic = getDeterministicOption(options);
		const comparator = typeof deterministic === "function" ? deterministic : void 0;
		const maximumDepth = getPositiveIntegerOption(options, "maximumDepth");
		const maximumBreadth = getPositiveIntegerOption(options, "maximumBreadth");
		function stringifyFnReplacer(key, parent, stack, replacer, spacer, indentation) {
			let value = parent[key];
			if (typeof value === "object" && value !== null && typeof value.toJSON === "function") value = value.toJSON(key);
			value = replacer.call(parent, key, value);
			switch (typeof value) {
				case "string": return strEscape(value);
				case "object": {
					if (value === null) return "null";
					if (stack.indexOf(value) !== -1) return circularValue;
					let res = "";
					let join = ",";
					const originalIndentation = indentation;
					if (Array.isArray(value)) {
						if (value.length === 0) return "[]";
						if (maximumDepth < stack.length + 1) return "\"[Array]\"";
						stack.push(value);
						if (spacer !== "") {
							indentation += spacer;
							res += `\n${indentation}`;
							join = `,\n${indentation}`;
						}
						const maximumValuesToStringify = Math.min(value.length, maximumBreadth);
						let i = 0;
						for (; i < maximumValuesToStringify - 1; i++) {
							const tmp = stringifyFnReplacer(String(i), value, stack, replacer, spacer, indentation);
							res += tmp !== void 0 ? tmp : "null";
							res += join;
						}
						const tmp = stringifyFnReplacer(String(i), value, stack, replacer, spacer, indentation);
						res += tmp !== void 0 ? tmp : "null";
						if (value.length - 1 > maximumBreadth) {
							const removedKeys = value.length - maximumBreadth - 1;
							res += `${join}"... ${getItemCount(removedKeys)} not stringified"`;
						}
						if (spacer !== "") res += `\n${originalIndentation}`;
						stack.pop();
						return `[${res}]`;
					}
					let keys = Object.keys(value);
					const keyLength = keys.length;
					if (keyLength === 0) return "{}";
					if (maximumDepth < stack.length + 1) return "\"[Object]\"";
					let whitespace = "";
					let separator = "";
					if (spacer !== "") {
						indentation += spacer;
						join = `,\n${indentation}`;
						whitespace = " ";
					}
					const maximumPropertiesToStringify = Math.min(keyLength, maximumBreadth);
					if (deterministic && !isTypedArrayWithEntries(value)) keys = sort(keys, comparator);
					stack.push(value);
					for (let i = 0; i < maximumPropertiesToStringify; i++) {
						const key = keys[i];
						const tmp = stringifyFnReplacer(key, value, stack, replacer, spacer, indentation);
						if (tmp !== void 0) {
							res += `${separator}${strEscape(key)}:${whitespace}${tmp}`;
							separator = join;
						}
					}
					if (keyLength > maximumBreadth) {
						const removedKeys = keyLength - maximumBreadth;
						res += `${separator}"...":${whitespace}"${getItemCount(removedKeys)} not stringified"`;
						separator = join;
					}
					if (spacer !== "" && separator.length > 1) res = `\n${indentation}${res}\n${originalIndentation}`;
					stack.pop();
					return `{${res}}`;
				}
				case "number": return isFinite(value) ? String(value) : fail ? fail(value) : "null";
				case "boolean": return value === true ? "true" : "false";
				case "undefined": return;
				case "bigint": if (bigint) return String(value);
				default: return fail ? fail(value) : void 0;
			}
		}
		function stringifyArrayReplacer(key, value, stack, replacer, spacer, indentation) {
			if (typeof value === "object" && value !== null && typeof value.toJSON === "function") value = value.toJSON(key);
			switch (typeof value) {
				case "string": return strEscape(value);
				case "object": {
					if (value === null) return "null";
					if (stack.indexOf(value) !== -1) return circularValue;
					const originalIndentation = indentation;
					let res = "";
					let join = ",";
					if (Array.isArray(value)) {
						if (value.length === 0) return "[]";
						if (maximumDepth < stack.length + 1) return "\"[Array]\"";
						stack.push(value);
						if (spacer !== "") {
							indentation += spacer;
							res += `\n${indentation}`;
							join = `,\n${indentation}`;
						}
						const maximumValuesToStringify = Math.min(value.length, maximumBreadth);
						let i = 0;
						for (; i < maximumValuesToStringify - 1; i++) {
							const tmp = stringifyArrayReplacer(String(i), value[i], stack, replacer, spacer, indentation);
							res += tmp !== void 0 ? tmp : "null";
							res += join;
						}
						const tmp = stringifyArrayReplacer(String(i), value[i], stack, replacer, spacer, indentation);
						res += tmp !== void 0 ? tmp : "null";
						if (value.length - 1 > maximumBreadth) {
							const removedKeys = value.length - maximumBreadth - 1;
							res += `${join}"... ${getItemCount(removedKeys)} not stringified"`;
						}
						if (spacer !== "") res += `\n${originalIndentation}`;
						stack.pop();
						return `[${res}]`;
					}
					stack.push(value);
					let whitespace = "";
					if (spacer !== "") {
						indentation += spacer;
						join = `,\n${indentation}`;
						whitespace = " ";
					}
					let separator = "";
					for (const key of replacer) {
						const tmp = stringifyArrayReplacer(key, value[key], stack, replacer, spacer, indentation);
						if (tmp !== void 0) {
							res += `${separator}${strEscape(key)}:${whitespace}${tmp}`;
							separator = join;
						}
					}
					if (spacer !== "" && separator.length > 1) res = `\n${indentation}${res}\n${originalIndentation}`;
					stack.pop();
					return `{${res}}`;
				}
				case "number": return isFinite(value) ? String(value) : fail ? fail(value) : "null";
				case "boolean": return value === true ? "true" : "false";
				case "undefined": return;
				case "bigint": if (bigint) return String(value);
				default: return fail ? fail(value) : void 0;
			}
		}
		function stringifyIndent(key, value, stack, spacer, indentation) {
			switch (typeof value) {
				case "string": return strEscape(value);
				case "object": {
					if (value === null) return "null";
					if (typeof value.toJSON === "function") {
						value = value.toJSON(key);
						if (typeof value !== "object") return stringifyIndent(key, value, stack, spacer, indentation);
						if (value === null) return "null";
					}
					if (stack.indexOf(value) !== -1) return circularValue;
					const originalIndentation = indentation;
					if (Array.isArray(value)) {
						if (value.length === 0) return "[]";
						if (maximumDepth < stack.length + 1) return "\"[Array]\"";
						stack.push(value);
						indentation += spacer;
						let res = `\n${indentation}`;
						const join = `,\n${indentation}`;
						const maximumValuesToStringify = Math.min(value.length, maximumBreadth);
						let i = 0;
						for (; i < maximumValuesToStringify - 1; i++) {
							const tmp = stringifyIndent(String(i), value[i], stack, spacer, indentation);
							res += tmp !== void 0 ? tmp : "null";
							res += join;
						}
						const tmp = stringifyIndent(String(i), value[i], stack, spacer, indentation);
						res += tmp !== void 0 ? tmp : "null";
						if (value.length - 1 > maximumBreadth) {
							const removedKeys = value.length - maximumBreadth - 1;
							res += `${join}"... ${getItemCount(removedKeys)} not stringified"`;
						}
						res += `\n${originalIndentation}`;
						stack.pop();
						return `[${res}]`;
					}
					let keys = Object.keys(value);
					const keyLength = keys.length;
					if (keyLength === 0) return "{}";
					if (maximumDepth < stack.length + 1) return "\"[Object]\"";
					indentation += spacer;
					const join = `,\n${indentation}`;
					let res = "";
					let separator = "";
					let maximumPropertiesToStringify = Math.min(keyLength, maximumBreadth);
					if (isTypedArrayWithEntries(value)) {
						res += stringifyTypedArray(value, join, maximumBreadth);
						keys = keys.slice(value.length);
						maximumPropertiesToStringify -= value.length;
						separator = join;
					}
					if (deterministic) keys = sort(keys, comparator);
					stack.push(value);
					for (let i = 0; i < maximumPropertiesToStringify; i++) {
						const key = keys[i];
						const tmp = stringifyIndent(key, value[key], stack, spacer, indentation);
						if (tmp !== void 0) {
							res += `${separator}${strEscape(key)}: ${tmp}`;
							separator = join;
						}
					}
					if (keyLength > maximumBreadth) {
						const removedKeys = keyLength - maximumBreadth;
						res += `${separator}"...": "${getItemCount(removedKeys)} not stringified"`;
						separator = join;
					}
					if (separator !== "") res = `\n${indentation}${res}\n${originalIndentation}`;
					stack.pop();
					return `{${res}}`;
				}
				case "number": return isFinite(value) ? String(value) : fail ? fail(value) : "null";
				case "boolean": return value === true ? "true" : "false";
				case "undefined": return;
				case "bigint": if (bigint) return String(value);
				default: return fail ? fail(value) : void 0;
			}
		}
		function stringifySimple(key, value, stack) {
			switch (typeof value) {
				case "string": return strEscape(value);
				case "object": {
					if (value === null) return "null";
					if (typeof value.toJSON === "function") {
						value = value.toJSON(key);
						if (typeof value !== "object") return stringifySimple(key, value, stack);
						if (value === null) return "null";
					}
					if (stack.indexOf(value) !== -1) return circularValue;
					let res = "";
					const hasLength = value.length !== void 0;
					if (hasLength && Array.isArray(value)) {
						if (value.length === 0) return "[]";
						if (maximumDepth < stack.length + 1) return "\"[Array]\"";
						stack.push(value);
						const maximumValuesToStringify = Math.min(value.length, maximumBreadth);
						let i = 0;
						for (; i < maximumValuesToStringify - 1; i++) {
							const tmp = stringifySimple(String(i), value[i], stack);
							res += tmp !== void 0 ? tmp : "null";
							res += ",";
						}
						const tmp = stringifySimple(String(i), value[i], stack);
						res += tmp !== void 0 ? tmp : "null";
						if (value.length - 1 > maximumBreadth) {
							const removedKeys = value.length - maximumBreadth - 1;
							res += `,"... ${getItemCount(removedKeys)} not stringified"`;
						}
						stack.pop();
						return `[${res}]`;
					}
					let keys = Object.keys(value);
					const keyLength = keys.length;
					if (keyLength === 0) return "{}";
					if (maximumDepth < stack.length + 1) return "\"[Object]\"";
					let separator = "";
					let maximumPropertiesToStringify = Math.min(keyLength, maximumBreadth);
					if (hasLength && isTypedArrayWithEntries(value)) {
						res += stringifyTypedArray(value, ",", maximumBreadth);
						keys = keys.slice(value.length);
						maximumPropertiesToStringify -= value.length;
						separator = ",";
					}
					if (deterministic) keys = sort(keys, comparator);
					stack.push(value);
					for (let i = 0; i < maximumPropertiesToStringify; i++) {
						const key = keys[i];
						const tmp = stringifySimple(key, value[key], stack);
						if (tmp !== void 0) {
							res += `${separator}${strEscape(key)}:${tmp}`;
							separator = ",";
						}
					}
					if (keyLength > maximumBreadth) {
						const removedKeys = keyLength - maximumBreadth;
						res += `${separator}"...":"${getItemCount(removedKeys)} not stringified"`;
					}
					stack.pop();
					return `{${res}}`;
				}
				case "number": return isFinite(value) ? String(value) : fail ? fail(value) : "null";
				case "boolean": return value === true ? "true" : "false";
				case "undefined": return;
				case "bigint": if (bigint) return String(value);
				default: return fail ? fail(value) : void 0;
			}
		}
		function stringify(value, replacer, space) {
			if (arguments.length > 1) {
				let spacer = "";
				if (typeof space === "number") spacer = " ".repeat(Math.min(space, 10));
				else if (typeof space === "string") spacer = space.slice(0, 10);
				if (replacer != null) {
					if (typeof replacer === "function") return stringifyFnReplacer("", { "": value }, [], replacer, spacer, "");
					if (Array.isArray(replacer)) return stringifyArrayReplacer("", value, [], getUniqueReplacerSet(replacer), spacer, "");
				}
				if (spacer.length !== 0) return stringifyIndent("", value, [], spacer, "");
			}
			return stringifySimple("", value, []);
		}
		return stringify;
	}
})))())).configure;
// libs/audit/src/canonical-json.ts
var stringify = configure({ circularValue: Error });
/**
* The one text that RFC 8785 gives a JSON value. A lone surrogate, which that RFC refuses, is written as an escape, as
* JSON.stringify does: events that others wrote into the store must have a leaf too.
*
* @param value JSON as it is parsed, of any depth
*/
var canonicalJson = (value) => {
	try {
		return stringify(value);
	} catch (error) {
		if (error instanceof RangeError) return canonicalDeep(value);
		throw error;
	}
};
/** The same text without recursion: slower. */
var canonicalDeep = (value) => {
	let text = "";
	/** Pieces that are left to write, the next one last: finished text, or a value. */
	const rest = [{ value }];
	for (let next = rest.pop(); next !== void 0; next = rest.pop()) if (typeof next === "string") text += next;
	else if (typeof next.value !== "object" || next.value === null) text += JSON.stringify(next.value);
	else for (const piece of piecesOf(next.value).toReversed()) rest.push(piece);
	return text;
};
var piecesOf = (value) => {
	if (Array.isArray(value)) return [
		"[",
		...value.flatMap((item, n) => [n === 0 ? "" : ",", { value: item }]),
		"]"
	];
	return [
		"{",
		...Object.entries(value).toSorted(([a], [b]) => a < b ? -1 : 1).flatMap(([name, item], n) => [`${n === 0 ? "" : ","}${JSON.stringify(name)}:`, { value: item }]),
		"}"
	];
};
// libs/audit/src/merkle/tree.ts
var leafPrefix = Uint8Array.of(0);
var nodePrefix = Uint8Array.of(1);
var emptyRoot = sha256("");
/** SHA-256 of 0x00 and the leaf's bytes; a text counts as UTF-8. */
var hashLeaf = (leaf) => sha256(typeof leaf === "string" ? `\0${leaf}` : joined([leafPrefix, leaf]));
/** SHA-256 of 0x01 and both children. */
var hashNode = (left, right) => sha256(joined([
	nodePrefix,
	left,
	right
]));
/** How many nodes a tree of this size has stored: every leaf, and a parent for each complete pair. */
var storedCount = (size) => 2 * size - ones(size);
/**
* The index of a stored node. @param level 0 for leaves @param n its number in the level, from 0: it covers the leaves from n × 2^level on
*/
var storedIndex = (level, n) => storedCount((n + 1) * 2 ** level - 1) + level;
/** The largest power of two below the size: so many leaves are to the left. */
var splitOf = (size) => 2 ** ((size - 1).toString(2).length - 1);
var ones = (size) => size.toString(2).replaceAll("0", "").length;
/** True if a number can be the size of a tree, or the place of a leaf. */
var isCount$1 = (n) => Number.isSafeInteger(n) && n >= 0;
/**
* A tree that grows by one leaf at a time in O(log n). It holds only the roots of its complete subtrees, at most 53.
* @param size leaves that are stored already. Default: none
* @param readNode needed when there are some
*/
var createGrowingTree = (size = 0, readNode) => {
	const peaks = peakPlaces(size).map((place) => readNode(place));
	return {
		size: () => size,
		/** @returns the nodes that this leaf completes, in the order in which they are stored: the leaf, then each parent */
		append: (leafHash) => {
			const nodes = [leafHash];
			for (let rest = size; rest % 2 === 1; rest = (rest - 1) / 2) nodes.push(hashNode(peaks.pop(), nodes.at(-1)));
			peaks.push(nodes.at(-1));
			size += 1;
			return nodes;
		},
		root: () => size === 0 ? emptyRoot : peaks.reduceRight((right, left) => hashNode(left, right))
	};
};
/** The complete subtrees of a tree, the largest first: one for each binary digit of its size that is 1. */
var peakPlaces = (size) => {
	const places = [];
	for (let level = 0, rest = size; rest > 0; level += 1, rest = Math.floor(rest / 2)) if (rest % 2 === 1) places.unshift(storedIndex(level, rest - 1));
	return places;
};
// libs/audit/src/leaf.ts
/**
* The leaf of an event (docs/reference/audit-format.md). Its commitment is SHA-256(salt bytes ‖ content): without the salt,
* trying every likely content does not reveal the right one. Events that others wrote have a leaf too: a salt that is not
* base64 stays in the metadata and the salt is empty, and a `recordedAt` that is not text becomes null. An erased event has
* the leaf that it had before, so that every root and proof stays valid.
*/
var leafOf = ({ id, stream, revision, type, data, metadata }) => {
	const { salt: given, ...rest } = typeof metadata === "object" && metadata !== null ? metadata : {};
	const saltBytes = typeof given === "string" ? fromBase64(given) : void 0;
	const salt = saltBytes && given;
	const content = canonicalJson({
		id,
		stream,
		revision,
		type,
		data,
		metadata: salt === void 0 ? metadata : rest
	});
	const erasure = given === void 0 ? readErasure(rest["erasure"]) : void 0;
	const commitment = erasure?.commitment ?? toBase64(sha256(joined([saltBytes ?? bytesOf$1(""), bytesOf$1(content)])));
	const recordedAt = typeof rest["recordedAt"] === "string" ? rest["recordedAt"] : null;
	return {
		leaf: JSON.stringify({
			commitment,
			recordedAt,
			v: 1
		}),
		salt: salt ?? "",
		content,
		...erasure && { erasure: erasure.id }
	};
};
/** `metadata.erasure`, when it has the form of one; others may write anything there. */
var readErasure = (value) => {
	const { id, commitment } = value ?? {};
	if (typeof id !== "string" || typeof commitment !== "string") return void 0;
	return fromBase64(commitment)?.length === 32 ? {
		id,
		commitment
	} : void 0;
};
// libs/audit/src/merkle/proofs.ts
/** The root that a proof of inclusion leads to, for a verifier that learns the right one later; undefined for a malformed proof. */
var inclusionRoot = (index, size, leafHash, proof) => {
	if (!isCount$1(index) || !isCount$1(size) || index >= size || [leafHash, ...proof].some(({ length }) => length !== 32)) return void 0;
	const rootOf = (index, size, depth) => {
		if (size === 1) return depth === 0 ? leafHash : void 0;
		const sibling = proof[depth - 1];
		const left = splitOf(size);
		const isLeft = index < left;
		const node = isLeft ? rootOf(index, left, depth - 1) : rootOf(index - left, size - left, depth - 1);
		return sibling && node && (isLeft ? hashNode(node, sibling) : hashNode(sibling, node));
	};
	return rootOf(index, size, proof.length);
};
// libs/audit/src/notes/verifier.ts
/** The C2SP signature type of Ed25519. */
var ed25519 = Uint8Array.of(1);
/** The first bytes of an Ed25519 public key in DER (RFC 8410 §4): its 32 bytes follow. */
var derStart = Uint8Array.of(48, 42, 48, 5, 6, 3, 43, 101, 112, 3, 33, 0);
/** The id of a key, from the bytes that begin with it: 8 hex digits. */
var keyIdIn = (bytes) => Array.from(bytes.subarray(0, 4), (byte) => byte.toString(16).padStart(2, "0")).join("");
/** @throws TypeError when the key is not Ed25519, or the name is empty, or holds white space or a plus */
var verifierOf = (name, publicKey) => {
	if (!isKeyName(name)) throw new TypeError(`a key cannot have the name ${JSON.stringify(name)}`);
	const raw = rawKeyOf(publicKey);
	if (!raw) throw new TypeError("not an Ed25519 public key");
	const encoded = joined([ed25519, raw]);
	const keyId = keyIdIn(sha256(joined([bytesOf$1(`${name}\n`), encoded])));
	return {
		name,
		keyId,
		vkey: `${name}+${keyId}+${toBase64(encoded)}`,
		publicKey
	};
};
/**
* Reads a public key: a verifier string, or PEM.
*
* @param name of the key, needed with PEM, which has none; a verifier string must then be of that name
*/
var readVerifier = (text, name) => {
	const trimmed = text.trim();
	if (trimmed.startsWith("-----BEGIN")) return readPem(trimmed, name);
	const read = readVkey(trimmed);
	return read.ok && name !== void 0 && read.verifier.name !== name ? no(`the key is named ${read.verifier.name}, not ${name}`) : read;
};
var readVkey = (text) => {
	const [, name = "", keyId, key = ""] = /^([^+]+)\+([\da-f]{8})\+(.+)$/u.exec(text) ?? [];
	if (!isKeyName(name)) return no("neither PEM nor a verifier string (name+id+key)");
	const encoded = fromBase64(key);
	if (encoded?.length !== 33 || encoded[0] !== ed25519[0]) return no("the verifier string holds no Ed25519 key");
	const verifier = verifierOf(name, publicKeyOf(encoded.subarray(1)));
	return verifier.keyId === keyId ? {
		ok: true,
		verifier
	} : no("the verifier string is damaged: its id is not that of its key");
};
var readPem = (text, name) => {
	if (name === void 0) return no("PEM has no name of the key");
	if (!isKeyName(name)) return no(`a key cannot have the name ${JSON.stringify(name)}`);
	if (text.includes("PRIVATE KEY")) return no("this is a private key; give the public one");
	const [, body = ""] = /^-----BEGIN PUBLIC KEY-----([^-]+)-----END PUBLIC KEY-----/.exec(text) ?? [];
	const der = fromBase64(body.replaceAll(/\s/g, ""));
	if (der?.length !== derStart.length + 32 || !areEqual(der.subarray(0, derStart.length), derStart)) return no("not an Ed25519 public key");
	return {
		ok: true,
		verifier: verifierOf(name, publicKeyOf(der.subarray(derStart.length)))
	};
};
/** Not empty, no Unicode space, no plus, no control characters. */
var isKeyName = (name) => /^[^+\s\p{Cc}]+$/u.test(name) && name.isWellFormed();
var no = (why) => ({
	ok: false,
	why
});
// libs/audit/src/notes/note.ts
/** Bytes. The notes of a log are far smaller; a larger text is not read. */
var maxBytes = 1e6;
var maxSignatures = 100;
/**
* Opens a note with the keys that are trusted. Signatures of other keys are ignored; one of a trusted key that does not match
* spoils the note.
*/
var openNote = (text, verifiers) => {
	const divide = text.lastIndexOf("\n\n");
	const body = text.slice(0, divide + 1);
	const rows = text.slice(divide + 2, -1).split("\n");
	const signatures = bytesOf$1(text).length <= maxBytes && divide >= 0 && isBody(text) && rows.length <= maxSignatures ? rows.map(signatureIn) : [];
	if (signatures.length === 0 || signatures.includes(void 0)) return {
		ok: false,
		problem: "malformed"
	};
	const matches = verifiers.flatMap(({ name, keyId, publicKey }) => signatures.filter((signature) => signature.name === name && signature.keyId === keyId).map((signature) => isSignedBy(publicKey, bytesOf$1(body), signature.bytes)));
	if (matches.length === 0) return {
		ok: false,
		problem: "no-known-key"
	};
	return matches.includes(false) ? {
		ok: false,
		problem: "bad-signature"
	} : {
		ok: true,
		body
	};
};
var signatureIn = (row) => {
	const [, name, encoded] = /^\u2014 ([^ ]+) ([^ ]+)$/u.exec(row) ?? [];
	const bytes = fromBase64(encoded ?? "");
	if (name === void 0 || !isKeyName(name) || !bytes || bytes.length < 5) return void 0;
	return {
		name,
		keyId: keyIdIn(bytes),
		bytes: bytes.subarray(4)
	};
};
/** True if a text can be that of a note: it ends with a newline, and has no other control characters. */
var isBody = (text) => text.endsWith("\n") && text.isWellFormed() && bytesOf$1(text).every((byte) => byte >= 32 || byte === 10);
// libs/audit/src/notes/checkpoint.ts
/** @returns undefined for any other text. Lines after the third, which others may add, are ignored. */
var parseCheckpoint = (body) => {
	const [, origin, digits, encoded] = /^([^\n]+)\n(0|[1-9]\d{0,15})\n([^\n]+)\n(?:[^\n]+\n)*$/.exec(body) ?? [];
	const [size, root] = [Number(digits), fromBase64(encoded ?? "")];
	return origin !== void 0 && root?.length === 32 && Number.isSafeInteger(size) ? {
		origin,
		size,
		root
	} : void 0;
};
/** Opens a note and reads the checkpoint in it. `no-checkpoint`: it is signed, but says something else. */
var openCheckpoint = (note, verifiers) => {
	const opened = openNote(note, verifiers);
	if (!opened.ok) return opened;
	const checkpoint = parseCheckpoint(opened.body);
	return checkpoint ? {
		ok: true,
		checkpoint
	} : {
		ok: false,
		problem: "no-checkpoint"
	};
};
/** Reads a statement that the old key must have signed, and gives the new key. `other-key`: it is not about the key given. */
var readRotation = (note, old) => {
	const opened = openNote(note, [old]);
	if (!opened.ok) return opened;
	const parsed = parseRotation(opened.body);
	if (!parsed) return {
		ok: false,
		problem: "malformed"
	};
	return parsed.rotation.from === old.vkey ? {
		ok: true,
		...parsed
	} : {
		ok: false,
		problem: "other-key"
	};
};
/** Reads the text of a statement, signed or not. */
var parseRotation = (body) => {
	const [first, origin, from, to, at, end, ...more] = body.split("\n");
	if (first !== "room-ledger key rotation v1" || !origin || !from || !to || !at || end !== "" || more.length > 0) return void 0;
	const read = readVerifier(to);
	if (!read.ok || !readVerifier(from).ok || !/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$/.test(at)) return void 0;
	return {
		rotation: {
			origin,
			from,
			to,
			at
		},
		to: read.verifier
	};
};
/**
* The keys that a key leads to: itself, those that it vouches for, those that they vouch for, and so on.
* @param statements notes in which an old key names the new one, in any order; those of other keys are ignored
*/
var keysFrom = (first, statements) => {
	const keys = /* @__PURE__ */ new Map([[first.vkey, { verifier: first }]]);
	for (const by of keys.values()) for (const statement of statements) {
		const read = readRotation(statement, by.verifier);
		if (read.ok && read.rotation.origin === first.name && !keys.has(read.to.vkey)) keys.set(read.to.vkey, {
			verifier: read.to,
			by,
			statement
		});
	}
	return [...keys.values()];
};
// libs/audit/src/export/format.ts
/** Versions of the format that the verifier reads. The second can hold erased events; ledgers without erasures write the first. */
var exportVersions = [1, 2];
/** The text of an event's line, without its line break. It has one spelling only, so that no byte can be altered unnoticed. */
var rowLine = (row) => {
	const { leaf, salt, erasure, content, index, proof } = row;
	const opening = erasure === void 0 ? `"salt":${JSON.stringify(salt)}` : `"erasure":${JSON.stringify(erasure)}`;
	const place = index === void 0 ? "" : `,"index":${index},"proof":${JSON.stringify(proof)}`;
	return `{"leaf":${JSON.stringify(leaf)},${opening},"content":${content}${place}}`;
};
/**
* The text of the note that seals an export: the ledger vouches for the whole file, its filter included. The second line is
* not a number, so it cannot be taken for a checkpoint.
*
* @param lines SHA-256 over every byte before the last line
* @param hints what `leaves` in the last line holds
*/
var sealBody = ({ origin, size }, events, lines, hints) => [
	origin,
	`export 1 of ${size} leaves`,
	`events ${events}`,
	`sha256 ${toBase64(lines)}`,
	leavesLine(hints)
].join("\n");
var leavesLine = (hints) => `leaves ${toBase64(sha256(hints))}\n`;
/** Bytes of each leaf's hash that an export lists in its last line. */
var hintSize = 4;
/** Collects the first bytes of the hash of each leaf. They are all that is held in memory for each event. */
var createHints = () => {
	let held = new Uint8Array(1024 * hintSize);
	let length = 0;
	return {
		add: (leafHash) => {
			if (length === held.length) {
				const more = new Uint8Array(held.length * 2);
				more.set(held);
				held = more;
			}
			held.set(leafHash.subarray(0, hintSize), length);
			length += hintSize;
		},
		count: () => length / hintSize,
		bytes: () => held.subarray(0, length)
	};
};
/**
* Names the first difference between the leaves that an export lists and those that it holds; later leaves are not
* compared. Both are the first bytes of each leaf's hash.
* @returns its place, from 0, and what was done there; undefined when there is none
*/
var firstDifference = (listed, found) => {
	if (areEqual(listed, found)) return void 0;
	const [expected, actual] = [numbersIn(listed), numbersIn(found)];
	const differs = expected.findIndex((hint, place) => hint !== actual[place]);
	const place = differs < 0 ? expected.length : differs;
	const [missing, extra] = [expected[place], actual[place]];
	const isMissing = missing !== void 0 && !actual.includes(missing);
	const isExtra = extra !== void 0 && (!expected.includes(extra) || actual.indexOf(extra) !== actual.lastIndexOf(extra));
	if (isMissing) return {
		place,
		kind: isExtra ? "altered" : "removed"
	};
	return {
		place,
		kind: isExtra ? "inserted" : "moved"
	};
};
/** A number for each, to compare them. */
var numbersIn = (hints) => new Uint32Array(new Uint8Array(hints).buffer, 0, Math.floor(hints.length / hintSize));
// libs/formats/src/try-parse.ts
/** The value of a JSON text; undefined where it is not JSON. */
var tryParse = (text) => {
	try {
		return JSON.parse(text);
	} catch {
		return;
	}
};
// libs/audit/src/export/verify/read-line.ts
/**
* Reads a line. It must be spelled as the ledger spells it, or as a program does that has parsed and written the JSON
* again: otherwise a byte could be altered without altering what the line says.
*/
var readLine = (bytes) => {
	const text = textOf$1(bytes) ?? "";
	const fields = tryParse(text);
	if (!isObject(fields)) return {
		is: "unreadable",
		why: { code: "is-no-json" }
	};
	const is = "roomLedgerExport" in fields ? "head" : "checkpoint" in fields ? "end" : "row";
	const invalid = invalidFieldOf(fields, {
		head: headFields,
		row: rowFields,
		end: endFields
	}[is]);
	if (invalid !== void 0) return {
		is: "unreadable",
		why: {
			code: "is-invalid",
			values: { field: JSON.stringify(invalid) }
		}
	};
	if (is === "row") {
		const row = fields;
		const written = leafOf({
			...row.content,
			metadata: {
				...row.content.metadata,
				...row.salt && { salt: row.salt }
			}
		});
		return {
			is,
			row,
			content: written.content,
			flaw: flawOf(row, written, text)
		};
	}
	if (!isRewritten(fields, text)) return {
		is: "unreadable",
		why: { code: "is-unusual" }
	};
	return is === "head" ? {
		is,
		head: fields
	} : {
		is,
		end: fields
	};
};
var beginnings = [
	"{\"roomLedgerExport\":",
	"{\"leaf\":",
	"{\"checkpoint\":"
];
/** True if a line begins as those of an export do, even if it is cut off within that beginning. */
var isLikeLine = (bytes) => {
	const text = String.fromCharCode(...bytes.subarray(0, 20));
	return text !== "" && beginnings.some((beginning) => text.startsWith(beginning) || beginning.startsWith(text));
};
/** @param written what the ledger writes for the content and salt of this row */
var flawOf = (row, written, text) => {
	const { leaf, salt, erasure, content, index, proof } = row;
	if (text === rowLine({
		...written,
		index,
		proof
	})) return void 0;
	const saltWritten = written.erasure === void 0 ? written.salt : void 0;
	if (written.leaf !== leaf || written.erasure !== erasure || saltWritten !== salt) return "content-altered";
	return written.content === canonicalJson(content) && isRewritten(row, text) ? void 0 : "spelling-altered";
};
var isRewritten = (fields, text) => {
	try {
		return JSON.stringify(fields) === text;
	} catch {
		return false;
	}
};
/** The name of the first field that is missing, unknown or of another kind. */
var invalidFieldOf = (fields, checks) => [...Object.keys(checks), ...Object.keys(fields)].find((name) => !Object.hasOwn(checks, name) || !checks[name](fields[name]));
var isObject = (value) => typeof value === "object" && value !== null && !Array.isArray(value);
var isText = (value) => typeof value === "string";
var isCount = (value) => Number.isSafeInteger(value) && value >= 0;
var isFlag = (value) => typeof value === "boolean";
var optional = (check) => (value) => value === void 0 || check(value);
var optionalText = optional(isText);
var optionalTexts = optional((value) => Array.isArray(value) && value.every(isText));
var filter = {
	roomId: optionalText,
	account: optionalText,
	from: optionalText,
	to: optionalText,
	types: optionalTexts
};
var event = {
	id: isText,
	stream: isText,
	revision: isCount,
	type: isText,
	data: isObject,
	metadata: isObject
};
var headFields = {
	roomLedgerExport: isCount,
	filtered: isFlag,
	filter: (value) => isObject(value) && invalidFieldOf(value, filter) === void 0,
	size: optional(isCount),
	origin: optionalText,
	sealed: optional(isFlag),
	notes: optionalTexts
};
var rowFields = {
	leaf: isText,
	salt: optionalText,
	erasure: optionalText,
	content: (value) => isObject(value) && invalidFieldOf(value, event) === void 0,
	index: optional(isCount),
	proof: optionalTexts
};
var endFields = {
	checkpoint: isText,
	events: isCount,
	leaves: optionalText,
	seal: optionalText
};
// libs/audit/src/export/verify/trust.ts
/**
* Trust begins with one key, and extends to those that it leads to by statements of rotation.
* @param key verifier string or PEM; PEM has no name, so without `name` it is taken for the key of any ledger that is asked about
* @param statements notes in which an old key names the new one, in any order; those of other keys are ignored
*/
var readTrust = (key, statements = [], name) => {
	const isNameless = name === void 0 && key.trim().startsWith("-----BEGIN");
	const read = readVerifier(key, isNameless ? "any" : name);
	if (!read.ok) return read;
	const trust = (origin) => {
		const first = isNameless ? readVerifier(key, origin) : read;
		return first.ok ? keysFrom(first.verifier, statements).map(({ verifier }) => verifier) : [];
	};
	return {
		ok: true,
		trust
	};
};
/** The statements of rotation in an answer of `GET /v1/audit/public-keys`; undefined for another text. */
var statementsIn = (answer) => {
	const parsed = tryParse(answer);
	const items = isObject(parsed) ? parsed["items"] : void 0;
	if (!Array.isArray(items) || !items.every(isObject)) return void 0;
	return items.map(({ statement }) => statement).filter((statement) => typeof statement === "string");
};
/**
* Opens a checkpoint with the trusted keys.
* @param what the sentence that says why it is not one of theirs is about
* @returns what it says, whether or not it can be trusted: with it, more can be found; and the flaw, if there is one
*/
var openTrusted = (note, trust, what) => {
	const checkpoint = parseCheckpoint(note.slice(0, note.lastIndexOf("\n\n") + 1));
	const flawed = (kind, code, values) => ({
		checkpoint,
		flaw: {
			kind,
			sentence: {
				code,
				values: {
					...values,
					what
				}
			}
		}
	});
	if (!checkpoint) return flawed("key", "no-checkpoint");
	const { origin } = checkpoint;
	const trusted = trust(origin);
	const own = trusted.filter(({ name }) => name === origin);
	if (own.length === 0) return flawed("origin", "other-ledger", {
		origin,
		given: trusted[0]?.name ?? "?"
	});
	const opened = openCheckpoint(note, own);
	if (opened.ok) return {
		checkpoint,
		flaw: void 0
	};
	if (opened.problem !== "no-known-key") return flawed("key", "signature-altered");
	return flawed("key", "other-key", { keys: own.map(({ keyId }) => keyId).join(", ") });
};
// libs/audit/src/export/verify/check-end.ts
/** Checks what was read against the last line. @returns the checkpoint in it, trusted or not; undefined when there is none */
var checkEnd = (findings, read, trust, allowUnsealed) => {
	const { head, end, lastLine, events } = read;
	if (!end) {
		findings.add("truncated", {
			code: "cut-off",
			values: { line: lastLine }
		});
		return;
	}
	if (end.events !== events) findings.addLine("contradiction", lastLine, "other-number", {
		said: end.events,
		events
	});
	if (end.seal === void 0 && !allowUnsealed) findings.addLine("unsealed", lastLine, head?.sealed ? "seal-lost" : "seal-missing");
	const { checkpoint, flaw } = openTrusted(end.checkpoint, trust, {
		code: "checkpoint-in-line",
		values: { line: lastLine }
	});
	if (flaw) findings.add(flaw.kind, flaw.sentence, { line: lastLine });
	if (!checkpoint) return void 0;
	for (const name of ["size", "origin"]) if (head?.[name] !== void 0 && head[name] !== checkpoint[name]) findings.addLine("contradiction", 1, `other-${name}`, { last: lastLine });
	if (!head?.filtered && !areEqual(read.root, checkpoint.root)) findings.add("root", { code: "other-root" });
	const wrong = head?.filtered && head.size === checkpoint.size && read.proofs.firstNotUnder(checkpoint.root);
	if (wrong && !findings.hasLine(wrong.line)) findings.addLine("proof", wrong.line, "proof-altered", {}, wrong.eventId);
	const isAsSealed = checkSeal(findings, {
		...read,
		end
	}, checkpoint, trust(checkpoint.origin));
	for (const line of read.erasures.withoutRecord()) if (!findings.hasLine(line)) findings.addLine("altered", line, "emptied");
	if (!isAsSealed && findings.count() === 0) findings.add("altered", { code: "not-as-sealed" });
	return checkpoint;
};
/**
* Checks the seal, if there is one, and names the first event that is not the one that the last line lists there.
* @param trusted the keys that can seal
* @returns false when a valid seal is of other lines
*/
var checkSeal = (findings, { head, end, lastLine, events, lines, hints, root }, checkpoint, trusted) => {
	const seal = end.seal === void 0 ? void 0 : openNote(end.seal, trusted);
	if (seal && !seal.ok) {
		const code = seal.problem === "no-known-key" ? "other-key" : "signature-altered";
		const what = {
			code: "seal-in-line",
			values: { line: lastLine }
		};
		findings.add("key", {
			code,
			values: {
				what,
				keys: trusted.map(({ keyId }) => keyId).join(", ")
			}
		}, { line: lastLine });
	}
	const listed = fromBase64(end.leaves ?? "");
	const difference = end.leaves === void 0 || !listed ? void 0 : firstDifference(listed, hints);
	const isProved = !head?.filtered && areEqual(root, checkpoint.root);
	if (!listed || (seal?.ok ? !seal.body.endsWith(leavesLine(listed)) : difference !== void 0 && isProved)) findings.addLine("altered", lastLine, "list-altered");
	else if (difference) {
		const { kind, place } = difference;
		const line = lastLine - events + place;
		if (kind === "removed") findings.add(kind, {
			code: "event-removed",
			values: {
				line,
				number: place + 1
			}
		}, { line });
		else if (kind !== "altered" || !findings.hasLine(line)) findings.addLine(kind, line, `event-${kind}`);
	}
	return !seal?.ok || seal.body === sealBody(checkpoint, events, lines, hints);
};
// libs/audit/src/export/verify/words.ts
/**
* All that the verifier says, in English. `{name}` stands for a value. Another language has the same codes, and of the values
* those that it needs.
*/
var english = {
	line: "Line {line}",
	"line-of-event": "Line {line} (event {eventId})",
	"checkpoint-in-line": "The checkpoint in line {line}",
	"older-checkpoint": "The older checkpoint",
	"seal-in-line": "The seal in line {line}",
	"content-altered": "{where} was altered: its content is not what its leaf commits to.",
	"spelling-altered": "{where} was altered: it is not written as the ledger writes it.",
	emptied: "{where} was altered: it was emptied without an erasure on record.",
	"event-altered": "{where} was altered: it is not the event that the ledger has there.",
	"event-inserted": "{where} was inserted: it is not the event that the ledger has there.",
	"event-moved": "{where} was moved: it is not the event that the ledger has there.",
	"event-removed": "Before line {line} an event was removed: event {number} of the export.",
	"place-altered": "{where} was moved: its place in the ledger is not behind that of the line before.",
	"other-revision": "{where} is revision {revision} of {stream}, where revision {expected} is expected.",
	"other-filter": "{where} does not belong in an export with this filter: it was altered, or the filter in line 1 was.",
	"proof-altered": "{where} was altered: its leaf, its place or its proof does not lead to the signed root.",
	"proof-missing": "{where} has lost its place or its proof.",
	"proof-added": "{where} has a place or a proof, as only a filtered export has.",
	"no-event": "{where} cannot be read as an event: {why}.",
	"no-first-line": "{where} cannot be read as the first line of an export: {why}.",
	"is-first-line": "it is a first line",
	"is-no-json": "it is not a JSON object in UTF-8",
	"is-invalid": "it is invalid at the field {field}",
	"is-unusual": "it is not written as the ledger writes it",
	"first-line-removed": "{where} is an event: the first line of the export was removed.",
	"first-line-altered": "{where} was altered: its fields do not agree on whether the export is filtered.",
	"other-version": "{where} says that this is an export of version {version}; this program reads version {readable}.",
	"cut-off": "The last line is missing: the file was cut off after line {line}, or that line was altered.",
	"lines-after-the-last": "{where} stands after the last line of the export.",
	"other-number": "{where} says that there are {said} events, but there are {events}.",
	"other-size": "{where} says another size than the checkpoint in line {last}: one of them was altered.",
	"other-origin": "{where} says another origin than the checkpoint in line {last}: one of them was altered.",
	"other-root": "The events do not lead to the root that the checkpoint has.",
	"list-altered": "{where} was altered: its list of leaves is not what the ledger wrote.",
	"seal-missing": "{where} has no seal: nobody vouches that this is all that was exported.",
	"seal-lost": "{where} has lost its seal: nobody vouches that this is all that was exported.",
	"not-as-sealed": "Something before the last line is not as it was sealed, such as the filter in line 1.",
	"no-checkpoint": "{what} is not a checkpoint as a ledger writes it.",
	"other-ledger": "{what} is of the ledger {origin}; the key given is that of {given}.",
	"signature-altered": "{what} was altered: its signature does not match.",
	"other-key": "{what} is not signed by the key given ({keys}), but by another.",
	"older-of-another": "The older checkpoint is of another ledger: {origin}.",
	"events-lost": "The older checkpoint has {older} events, this export was made at {size}: the ledger has lost some.",
	"events-rewritten": "The first {older} events are not those of the older checkpoint.",
	verified: "Verified: {events} events, all of the ledger {origin} at {size} events.",
	"verified-filtered": "Verified: {events} events of the ledger {origin} at {size} events.",
	root: "Root {root}",
	filter: "Filter {filter}",
	unsealed: "Warning: it is not sealed. Its events are proved by the root all the same.",
	"unsealed-filtered": "Warning: it is not sealed. Nobody vouches for its filter, nor that nothing was taken out of it since.",
	filtered: "It is filtered: each of its events is proved to be in the ledger, but not that no other event fits the filter.",
	"whole-room": "The revisions of the room run from 0 to {last} without a hole; that none came after them is not proved.",
	sealed: "It is sealed: the ledger vouches that these are all the events that it found by this filter.",
	"of-this-room": "Of this room: {note}",
	erased: "{count} events were erased on {date}.",
	"erased-before": "{count} events were erased before {date}.",
	continues: "It continues the older checkpoint of {older} events.",
	"continuation-open": "A filtered export cannot show that the ledger continues the older checkpoint: ask for a proof of consistency.",
	"one-wrong": "NOT VERIFIED: 1 thing is not as the ledger wrote it.",
	"not-verified": "NOT VERIFIED: {count} things are not as the ledger wrote them.",
	more: "… and {count} more.",
	"invalid-key": "The key cannot be used: {why}.",
	"invalid-rotations": "The statements of rotation are not what GET /v1/audit/public-keys answers.",
	unreadable: "{file} cannot be read. Choose it again.",
	"not-an-export": "{file} is no NDJSON export, which alone can be verified. A CSV proves nothing: export it again as NDJSON."
};
/** @param words of the language. Default: English */
var say = ({ code, values = {} }, words = english) => words[code].replaceAll(/\{(\w+)\}/g, (_, name) => {
	const value = values[name];
	return typeof value === "object" ? say(value, words) : String(value);
});
// libs/audit/src/export/verify/findings.ts
/** Findings that are kept; more are only counted. */
var maxFindings = 100;
var createFindings = () => {
	const kept = [];
	let count = 0;
	const add = (kind, sentence, place = {}) => {
		count += 1;
		if (kept.length < maxFindings) kept.push({
			kind,
			...place,
			sentence,
			message: say(sentence)
		});
	};
	return {
		add,
		/** @param code of a sentence about `{where}` */
		addLine: (kind, line, code, values, eventId) => {
			const where = eventId === void 0 ? {
				code: "line",
				values: { line }
			} : {
				code: "line-of-event",
				values: {
					line,
					eventId
				}
			};
			add(kind, {
				code,
				values: {
					...values,
					where
				}
			}, {
				line,
				eventId
			});
		},
		hasLine: (line) => kept.some((finding) => finding.line === line),
		count: () => count,
		/** In the order of lines; those about the whole file come last. */
		list: () => kept.toSorted((a, b) => (a.line ?? Infinity) - (b.line ?? Infinity) || 0)
	};
};
// libs/audit/src/export/verify/erasures.ts
/** Finds the record of each erased event. It comes later in the log, and commits to what is left of the event. */
var createErasures = () => {
	const lines = createErasedLines();
	/** Erased events by the day on which the erasure was recorded. */
	const days = /* @__PURE__ */ new Map();
	return {
		/** @param hash SHA-256 of the content, as canonical JSON */
		addErased: (line, hash) => lines.add(hash, line),
		addRecord: (content) => {
			const record = recordOf(content);
			if (!record) return;
			const count = record.remains.map((hash) => fromBase64(String(hash))).filter((hash) => hash?.length === 32 && lines.settle(hash)).length;
			const day = String(content.metadata["recordedAt"]).slice(0, 10);
			if (count > 0) days.set(day, (days.get(day) ?? 0) + count);
		},
		/** Lines of erased events that no record names, in order. */
		withoutRecord: () => lines.unsettled(),
		/** How many events were erased, and when. */
		notes: () => {
			const all = [...days].toSorted(([a], [b]) => a < b ? -1 : 1);
			const [before, recent] = [all.slice(0, -10), all.slice(-10)];
			const countBefore = before.reduce((sum, [, count]) => sum + count, 0);
			return [...countBefore > 0 ? [{
				code: "erased-before",
				values: {
					count: countBefore,
					date: recent[0][0]
				}
			}] : [], ...recent.map(([date, count]) => ({
				code: "erased",
				values: {
					count,
					date
				}
			}))];
		}
	};
};
/** Numbers of 32 bits in a SHA-256. */
var words = 8;
/** How full the table may be before it grows by half. */
var maxFilled = .8;
/**
* Remembers the lines of erased events by the hash of what is left of them, until a record is found that names it. Each takes 45
* to 68 bytes, where a `Map` takes over 200: retention may have emptied most of a ledger.
*/
var createErasedLines = () => {
	let lines = /* @__PURE__ */ new Int32Array(1024);
	let hashes = new Uint32Array(lines.length * words);
	let count = 0;
	/** The slot of the hash that begins at `from`, or the free slot for it. */
	const placeOf = (hash, from = 0) => {
		const isAt = (place) => {
			for (let word = 0; word < words; word += 1) if (hashes[place * words + word] !== hash[from + word]) return false;
			return true;
		};
		let place = hash[from] % lines.length;
		while (lines[place] !== 0 && !isAt(place)) place = (place + 1) % lines.length;
		return place;
	};
	const put = (line, hash, from = 0) => {
		const place = placeOf(hash, from);
		hashes.set(hash.subarray(from, from + words), place * words);
		lines[place] = line;
	};
	return {
		add: (hash, line) => {
			count += 1;
			if (count > lines.length * maxFilled) {
				const [oldLines, oldHashes] = [lines, hashes];
				lines = new Int32Array(Math.ceil(oldLines.length * 1.5));
				hashes = new Uint32Array(lines.length * words);
				for (let place = 0; place < oldLines.length; place += 1) if (oldLines[place] !== 0) put(oldLines[place], oldHashes, place * words);
			}
			put(line, wordsOf(hash));
		},
		/** @returns whether it is the hash of an event that was added, and no record was found before */
		settle: (hash) => {
			const place = placeOf(wordsOf(hash));
			if (lines[place] <= 0) return false;
			lines[place] *= -1;
			return true;
		},
		/** Lines without a record, in order. */
		unsettled: () => lines.filter((line) => line > 0).toSorted()
	};
};
var wordsOf = (hash) => new Uint32Array(new Uint8Array(hash).buffer);
// libs/audit/src/export/verify/read-export.ts
/** Reads all lines once, and finds what each line shows by itself. @param olderSize events under the older checkpoint, if there is one */
var readExport = async (lines, findings, olderSize) => {
	const sum = createSum();
	const proofs = createProofs();
	const erasures = createErasures();
	const hints = createHints();
	const tree = createGrowingTree();
	let olderRoot = olderSize === 0 ? tree.root() : void 0;
	let head;
	let end;
	let checkRow = createRowCheck(head);
	let lastLine = 0;
	let isExport = false;
	for await (const { bytes } of lines) {
		if (end) {
			findings.addLine("trailing", lastLine + 1, "lines-after-the-last");
			break;
		}
		lastLine += 1;
		isExport ||= isLikeLine(bytes);
		const line = readLine(bytes);
		if (line.is === "end") {
			end = line.end;
			continue;
		}
		sum.update(bytes).update("\n");
		if (lastLine === 1) {
			head = headOf(line, findings);
			checkRow = createRowCheck(head);
			if (line.is !== "row") continue;
		}
		if (line.is === "row") {
			const { row } = line;
			const flaw = checkRow(row);
			if (line.flaw !== void 0) findings.addLine("altered", lastLine, line.flaw, {}, row.content.id);
			else if (flaw) findings.addLine(flaw.kind, lastLine, flaw.code, flaw.values, row.content.id);
			if (head?.filtered) proofs.follow(lastLine, row, head.size);
			if (row.erasure !== void 0) erasures.addErased(lastLine, sha256(line.content));
			erasures.addRecord(row.content);
		} else findings.addLine("altered", lastLine, "no-event", { why: line.is === "head" ? { code: "is-first-line" } : line.why });
		const leafHash = line.is === "row" ? hashLeaf(line.row.leaf) : noLeaf;
		hints.add(leafHash);
		tree.append(leafHash);
		if (tree.size() === olderSize) olderRoot = tree.root();
	}
	return {
		/** Undefined when the first line is missing or was altered. */
		head,
		end,
		lastLine,
		/** Some line is, or was once, one of an export; an empty file may be the beginning of one. */
		isExport: isExport || lastLine === 0,
		/** SHA-256 over every byte before the last line. */
		lines: sum.digest(),
		events: hints.count(),
		hints: hints.bytes(),
		root: tree.root(),
		olderRoot,
		proofs,
		erasures
	};
};
var headOf = (line, findings) => {
	if (line.is === "row") findings.addLine("removed", 1, "first-line-removed");
	if (line.is === "unreadable") findings.addLine("altered", 1, "no-first-line", { why: line.why });
	if (line.is !== "head") return void 0;
	const { roomLedgerExport: version, filtered, filter, size } = line.head;
	if (filtered !== isFiltered(filter) || filtered && size === void 0) findings.addLine("contradiction", 1, "first-line-altered");
	if (!exportVersions.includes(version)) findings.addLine("not-an-export", 1, "other-version", {
		version,
		readable: exportVersions.join(", ")
	});
	return line.head;
};
/** Stands for the leaf of a line that cannot be read, so that the others keep their places. */
var noLeaf = viewOf((/* @__PURE__ */ new Uint8Array(32)).fill(255));
/**
* Follows the proofs of a filtered export. The right root is known only at the end; until then it is enough to remember the
* first event, and the first one whose proof leads elsewhere.
*/
var createProofs = () => {
	let first;
	let other;
	return {
		/** @param size of the tree that the proof is for */
		follow: (line, { leaf, content, index = -1, proof = [] }, size) => {
			const nodes = proof.map((node) => fromBase64(node) ?? viewOf(/* @__PURE__ */ new Uint8Array()));
			const proven = {
				line,
				eventId: content.id,
				root: inclusionRoot(index, size, hashLeaf(leaf), nodes)
			};
			first ??= proven;
			if (!proven.root || !first.root || !areEqual(first.root, proven.root)) other ??= proven;
		},
		/** The first event that is not proved to be under this root; undefined when all are. */
		firstNotUnder: (root) => first?.root && areEqual(first.root, root) ? other : first
	};
};
/**
* Finds what is wrong with an event, by itself or after those before it.
* @param head undefined when the first line is missing or was altered
* @returns a function that is given each event in turn
*/
var createRowCheck = (head) => {
	const selection = createSelection(head?.filter ?? {});
	const hasWholeStreams = !head?.filtered || isWholeRoom(head.filter);
	const nextRevisions = /* @__PURE__ */ new Map();
	let lastIndex = -1;
	return ({ content, index, proof }) => {
		const { stream, revision } = content;
		const expected = hasWholeStreams ? nextRevisions.get(stream) ?? 0 : revision;
		if (hasWholeStreams) nextRevisions.set(stream, revision + 1);
		const flaw = revision === expected ? void 0 : {
			kind: "revision",
			code: "other-revision",
			values: {
				revision,
				stream,
				expected
			}
		};
		if (!head) return flaw;
		if (index !== void 0 !== head.filtered || proof !== void 0 !== head.filtered) return {
			kind: "altered",
			code: head.filtered ? "proof-missing" : "proof-added"
		};
		if (!selection.takes(content)) return {
			kind: "filter",
			code: "other-filter"
		};
		const isMoved = index !== void 0 && index <= lastIndex;
		lastIndex = index ?? lastIndex;
		return isMoved ? {
			kind: "moved",
			code: "place-altered"
		} : flaw;
	};
};
// libs/audit/src/export/verify/verify-export.ts
/** A note with its own line ends: files and clipboards change them, and lose the last. */
var asWritten = (note) => `${note.replace(/\r{0,9}\n|\r/g, "\n").trim()}\n`;
/**
* Verifies an export line by line, in memory that grows by four bytes an event, more for an erased one, and a little for each stream. The verdict
* rests on SHA-256 and on the signatures of root and seal; the list of leaves in the last line only shows where a file was
* altered.
*/
var verifyExport = async (lines, { trust, old, allowUnsealed = false }) => {
	const findings = createFindings();
	const opened = old === void 0 ? void 0 : openTrusted(asWritten(old), trust, { code: "older-checkpoint" });
	if (opened?.flaw) findings.add(opened.flaw.kind, opened.flaw.sentence);
	const older = opened?.flaw ? void 0 : opened?.checkpoint;
	const read = await readExport(lines, findings, older?.size);
	const checkpoint = checkEnd(findings, read, trust, allowUnsealed);
	if (checkpoint && older) checkContinuation(findings, read, checkpoint, older);
	return {
		ok: findings.count() === 0,
		/** False for a file that has nothing of an export in it: then there was nothing to verify. */
		isExport: read.isExport,
		/** Faults by line, a hundred at the most. `count`: how many there are. */
		findings: findings.list(),
		count: findings.count(),
		events: read.events,
		filter: read.head?.filter ?? {},
		filtered: read.head?.filtered ?? false,
		checkpoint,
		notes: [...notesOn(read, older), ...read.erasures.notes()]
	};
};
var checkContinuation = (findings, { head, olderRoot }, now, older) => {
	const { origin, size, root } = older;
	if (now.origin !== origin) return findings.add("origin", {
		code: "older-of-another",
		values: { origin }
	});
	if (now.size < size) return findings.add("inconsistent", {
		code: "events-lost",
		values: {
			older: size,
			size: now.size
		}
	});
	const found = now.size === size ? now.root : head?.filtered ? root : olderRoot;
	if (!found || !areEqual(found, root)) findings.add("inconsistent", {
		code: "events-rewritten",
		values: { older: size }
	});
};
/** Notes on the scope of a good verdict. */
var notesOn = ({ head, end, events }, older) => {
	const isSealed = end?.seal !== void 0;
	const notes = isSealed ? [] : [{ code: head?.filtered ? "unsealed-filtered" : "unsealed" }];
	if (!head?.filtered) return older ? [...notes, {
		code: "continues",
		values: { older: older.size }
	}] : notes;
	notes.push({ code: "filtered" });
	if (isWholeRoom(head.filter) && events > 0) notes.push({
		code: "whole-room",
		values: { last: events - 1 }
	});
	if (isSealed) {
		notes.push({ code: "sealed" });
		for (const note of head.notes ?? []) notes.push({
			code: "of-this-room",
			values: { note }
		});
	}
	if (older) notes.push({ code: "continuation-open" });
	return notes;
};
/** A verdict in sentences: the first says whether the export is verified. */
var reportOf = ({ ok, findings, count, events, filtered, filter, checkpoint, notes }) => {
	if (ok && checkpoint) return [
		{
			code: filtered ? "verified-filtered" : "verified",
			values: {
				events,
				origin: checkpoint.origin,
				size: checkpoint.size
			}
		},
		{
			code: "root",
			values: { root: toBase64(checkpoint.root) }
		},
		...filtered ? [{
			code: "filter",
			values: { filter: JSON.stringify(filter) }
		}] : [],
		...notes
	];
	return [
		{
			code: count === 1 ? "one-wrong" : "not-verified",
			values: { count }
		},
		...findings.map(({ sentence }) => sentence),
		...count > findings.length ? [{
			code: "more",
			values: { count: count - findings.length }
		}] : []
	];
};
// apps/cli/src/service.ts
/** The text of a file that an option names. @throws Refused naming the option */
var readNamed = ([option, file]) => {
	try {
		const bytes = readFileSync(file);
		return new TextDecoder(bytes[0] === 255 ? "utf-16le" : "utf-8").decode(bytes);
	} catch (error) {
		throw new Refused(`${option}: ${file} cannot be read (${reasonOf(error)})`, { cause: error });
	}
};
// apps/cli/src/verify.ts
var silently = (_name, _total, work) => work(() => {});
/**
* The command. Exit code 0: the export is what the ledger wrote; 1: it is not. @throws Refused when nothing can be verified
* @param inStep shows the progress in kB. Default: not at all
*/
var verify$1 = async (file, options, inStep = silently) => {
	const { checkpoint, allowUnsealed } = options;
	const old = checkpoint === void 0 ? void 0 : readNamed(["--checkpoint", checkpoint]);
	const trust = trustIn(options);
	const verdict = await inStep("Verifying", file === "-" ? void 0 : statSync(file, { throwIfNoEntry: false })?.size, (advance) => verifyExport(linesOf(bytesOf(file, advance)), {
		trust,
		old,
		allowUnsealed
	}));
	if (!verdict.isExport) throw new Refused(say({
		code: "not-an-export",
		values: { file: file === "-" ? "Standard input" : file }
	}));
	print(textOf(verdict));
	return verdict.ok ? 0 : 1;
};
var trustIn = ({ key, rotations, origin }) => {
	const read = readTrust(/^[^+\s]+\+[\da-f]{8}\+\S+$/.test(key) && !existsSync(key) ? key : readNamed(["--key", key]), rotations === void 0 ? [] : rotationsIn(rotations), origin);
	if (!read.ok) throw new Refused(`--key: ${read.why}`);
	return read.trust;
};
var rotationsIn = (file) => {
	const statements = statementsIn(readNamed(["--rotations", file]));
	if (!statements) throw new Refused(`--rotations: ${file} is not what GET /v1/audit/public-keys answers`);
	return statements;
};
/** @param file `-` is standard input */
async function* bytesOf(file, advance) {
	const pieces = file === "-" ? process.stdin : createReadStream(file);
	try {
		for await (const piece of pieces) {
			yield piece;
			advance(piece.length);
		}
	} catch (error) {
		throw new Refused(`${file} cannot be read (${reasonOf(error)})`, { cause: error });
	}
}
var textOf = (verdict) => {
	return `${reportOf(verdict).map((sentence, n) => `${n === 0 || verdict.ok || sentence.code === "more" ? "" : "- "}${say(sentence)}`).map(oneLine).join("\n")}\n`;
};
// apps/cli/src/verifier.ts
var usage = `node verify.mjs EXPORT.ndjson --key KEY [options]
  EXPORT.ndjson: the export, or - for standard input
  --key KEY: the ledger's public key, as a file with PEM or a verifier string, or as that string itself
  --checkpoint FILE: an older checkpoint, of which the export must be the continuation
  --rotations FILE: what GET /v1/audit/public-keys answered; leads from an old key to the one of today
  --origin NAME: the ledger that the key is of, where the key does not say so (PEM)
  --allow-unsealed: take an export whose seal is missing, of which anything may have been taken away
Exit code 0: the export is what the ledger wrote; 1: it is not; 2: nothing was verified.`;
var text = { type: "string" };
var read = () => {
	try {
		return parseArgs({
			allowPositionals: true,
			options: {
				key: text,
				checkpoint: text,
				rotations: text,
				origin: text,
				"allow-unsealed": { type: "boolean" }
			}
		});
	} catch (error) {
		throw new Refused(`${error.message}\n${usage}`, { cause: error });
	}
};
await runCommand(() => {
	const { positionals: [file, ...more], values: { key, "allow-unsealed": allowUnsealed, ...options } } = read();
	if (file === void 0 || more.length > 0 || key === void 0) throw new Refused(usage);
	return verify$1(file, {
		key,
		allowUnsealed,
		...options
	});
}, 2);
export {};
/*
Holds safe-stable-stringify.

The MIT License (MIT)

Copyright (c) Ruben Bridgewater

Permission is hereby granted, free of charge, to any person obtaining a copy
of this software and associated documentation files (the "Software"), to deal
in the Software without restriction, including without limitation the rights
to use, copy, modify, merge, publish, distribute, sublicense, and/or sell
copies of the Software, and to permit persons to whom the Software is
furnished to do so, subject to the following conditions:

The above copyright notice and this permission notice shall be included in all
copies or substantial portions of the Software.

THE SOFTWARE IS PROVIDED "AS IS", WITHOUT WARRANTY OF ANY KIND, EXPRESS OR
IMPLIED, INCLUDING BUT NOT LIMITED TO THE WARRANTIES OF MERCHANTABILITY,
FITNESS FOR A PARTICULAR PURPOSE AND NONINFRINGEMENT. IN NO EVENT SHALL THE
AUTHORS OR COPYRIGHT HOLDERS BE LIABLE FOR ANY CLAIM, DAMAGES OR OTHER
LIABILITY, WHETHER IN AN ACTION OF CONTRACT, TORT OR OTHERWISE, ARISING FROM,
OUT OF OR IN CONNECTION WITH THE SOFTWARE OR THE USE OR OTHER DEALINGS IN THE
SOFTWARE.
*/
