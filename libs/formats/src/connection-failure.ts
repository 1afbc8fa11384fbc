const causesByCode: readonly (readonly [code: RegExp, english: string, chinese: string])[] = [
  [
    /UNABLE_TO_VERIFY_LEAF_SIGNATURE|UNABLE_TO_GET_ISSUER_CERT/,
    "the server's certificate lacks its intermediate certificate, or its authority is not trusted",
    '服务器的证书缺少中间证书，或其颁发机构不受信任',
  ],
  [
    /SELF_SIGNED_CERT/,
    "the server's certificate is self-signed, or its authority is not trusted",
    '服务器的证书是自签名的，或其颁发机构不受信任',
  ],
  [/CERT_HAS_EXPIRED/, "the server's certificate has expired", '服务器的证书已过期'],
  [/CERT_NOT_YET_VALID/, "the server's certificate is not valid yet", '服务器的证书尚未生效'],
  [/ALTNAME_INVALID|HOSTNAME_MISMATCH/, "the server's certificate is for another host name", '服务器的证书属于另一个主机名'],
  [/ALERT_CERTIFICATE_REQUIRED/, 'the server demands a client certificate', '服务器要求提供客户端证书'],
  [/CERT|INVALID_CA|INVALID_PURPOSE/, "the server's certificate was not accepted", '服务器的证书未被接受'],
  [
    /WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG/,
    'the URL begins with https:, but that port does not use TLS',
    'URL 以 https: 开头，但该端口没有使用 TLS',
  ],
  [/^ERR_(SSL|TLS)_|^EPROTO$/, 'the TLS handshake failed', 'TLS 握手失败'],
  [/^(ENOTFOUND|EAI_\w+)$/, 'the host name could not be resolved', '无法解析主机名'],
  [/^ECONNREFUSED$/, 'the connection was refused', '连接被拒绝'],
  [/^(EHOSTUNREACH|ENETUNREACH|EADDRNOTAVAIL)$/, 'the host is unreachable', '主机不可达'],
  [/^(ETIMEDOUT|UND_ERR_\w+_TIMEOUT)$/, 'the connection timed out', '连接超时'],
  [
    /^(ECONNRESET|ECONNABORTED|EPIPE|UND_ERR_SOCKET)$/,
    'the connection was closed before the response was complete',
    '响应尚未完成，连接就已关闭',
  ],
  [/^UND_ERR_HEADERS_OVERFLOW$/, "the response's headers are too large", '响应头过大'],
  [/^PROXY_HTTP_407$/, 'the proxy requires valid credentials', '代理要求提供有效的凭据'],
  [/^PROXY_HTTP_/, 'the proxy did not connect to the host', '代理未能连接到该主机'],
  [/^UND_ERR_PRX_/, 'the connection to the proxy failed', '与代理的连接失败'],
  [/^HPE_/, 'the response is not valid HTTP', '响应不是有效的 HTTP'],
]

/** Names the cause of a failed connection in words, followed by Node's error code. An unknown code is returned as it is. */
export const describeConnectionFailure = (code: string, language: 'en' | 'zh' = 'en'): string => {
  const [, english, chinese] = causesByCode.find(([pattern]) => pattern.test(code)) ?? []
  if (english === undefined) {
    return code
  }
  return language === 'en' ? `${english}: ${code}` : `${chinese}：${code}`
}
