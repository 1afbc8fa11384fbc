const causesByCode: readonly (readonly [RegExp, string])[] = [
  [
    /UNABLE_TO_VERIFY_LEAF_SIGNATURE|UNABLE_TO_GET_ISSUER_CERT/,
    "the server's certificate lacks its intermediate certificate, or its authority is not trusted",
  ],
  [/SELF_SIGNED_CERT/, "the server's certificate is self-signed, or its authority is not trusted"],
  [/CERT_HAS_EXPIRED/, "the server's certificate has expired"],
  [/CERT_NOT_YET_VALID/, "the server's certificate is not valid yet"],
  [/ALTNAME_INVALID|HOSTNAME_MISMATCH/, "the server's certificate is for another host name"],
  [/ALERT_CERTIFICATE_REQUIRED/, 'the server demands a client certificate'],
  [/CERT|INVALID_CA|INVALID_PURPOSE/, "the server's certificate was not accepted"],
  [/WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG/, 'the URL begins with https:, but that port does not use TLS'],
  [/^ERR_(SSL|TLS)_|^EPROTO$/, 'the TLS handshake failed'],
  [/^(ENOTFOUND|EAI_\w+)$/, 'the host name could not be resolved'],
  [/^ECONNREFUSED$/, 'the connection was refused'],
  [/^(EHOSTUNREACH|ENETUNREACH|EADDRNOTAVAIL)$/, 'the host is unreachable'],
  [/^(ETIMEDOUT|UND_ERR_\w+_TIMEOUT)$/, 'the connection timed out'],
  [/^(ECONNRESET|ECONNABORTED|EPIPE|UND_ERR_SOCKET)$/, 'the connection was closed before the response was complete'],
  [/^UND_ERR_HEADERS_OVERFLOW$/, "the response's headers are too large"],
  [/^HPE_/, 'the response is not valid HTTP'],
]

/** Names the cause of a failed connection in words, followed by Node's error code. An unknown code is returned as it is. */
export const describeConnectionFailure = (code: string): string => {
  const [, cause] = causesByCode.find(([pattern]) => pattern.test(code)) ?? []
  return cause === undefined ? code : `${cause}: ${code}`
}
