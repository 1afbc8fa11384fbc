// The settings and input files that each release's manual printed or described, with their placeholders filled in.

/** The `.env` of the production guide, without the sink. From 0.4.0, `init` writes it. */
export const productionEnv = {
  PUBLIC_URL: 'https://ledger.example.org',
  LEDGER_ORIGIN: 'ledger.example.org/rooms',
  LIVE_BASE_URL: 'https://adminapisgp.im.qcloud.com',
  LIVE_SDK_APP_ID: '1600012345',
  LIVE_ADMIN_ACCOUNT: 'room-ledger',
  LIVE_SECRET_KEY: crypto.randomUUID(),
  LIVE_CALLBACK_TOKEN: crypto.randomUUID(),
  LIVE_CALLBACK_PATH_SECRET: crypto.randomUUID(),
  LIVE_RECORD_ON_AIR: 'true',
  API_KEYS_FILE: 'keys.json',
  REQUIRE_REASON: 'true',
  METRICS_SCOPE: 'metrics:read',
  TRUSTED_PROXIES: '127.0.0.1',
}

export const httpsSink = { AUDIT_CHECKPOINT_SINK: 'https://user:password@sink.example.org:8443/ledger' }
const bucketSink = {
  AUDIT_CHECKPOINT_SINK: 's3://bucket/ledger',
  AUDIT_S3_ENDPOINT: 'https://cos.ap-singapore.myqcloud.com',
  AUDIT_S3_ACCESS_KEY_ID: 'AKID1',
  AUDIT_S3_SECRET_ACCESS_KEY: crypto.randomUUID(),
}

/** The lines of `.env` that give production Compose its checkpoint sink, and the releases that asked for them. */
export const composeSinks: [releases: string, variables: Record<string, string>][] = [
  ['965de60 to d0227a0', { AUDIT_CHECKPOINT_SINK: '/mnt/checkpoints' }],
  ['965de60 to d0227a0', { AUDIT_CHECKPOINT_SINK: './checkpoint copies' }],
  ['d0227a0', { ...httpsSink, CONTAINER_SINK: httpsSink.AUDIT_CHECKPOINT_SINK, CONTAINER_SINK_VOLUME: 'checkpoints' }],
  ['d0227a0', { ...bucketSink, CONTAINER_SINK: bucketSink.AUDIT_CHECKPOINT_SINK, CONTAINER_SINK_VOLUME: 'checkpoints' }],
  ['1297896', { AUDIT_CHECKPOINT_SINK: '/mnt/checkpoints', CHECKPOINT_DIR: '/mnt/checkpoints' }],
  ['1297896', { AUDIT_CHECKPOINT_SINK: '/mnt/checkpoints/ledger', CHECKPOINT_DIR: '/mnt/checkpoints' }],
  ['1297896', bucketSink],
]

/** Files for `erase --file` that list anna and ben: one account per line, JSON, or a table with a column named `account` or `user id`. */
export const eraseFiles = [
  'anna\nben\n',
  '["anna", "ben"]',
  '[{"account": "anna", "approvedBy": "mia"}, {"account": "ben", "approvedBy": "mia"}]',
  'Owner;Account\r\nmia;anna\r\nmia;ben\r\n',
  ...['account,approved by', 'account,requested by', 'user id,handler', 'user id,username', '账号,处理人'].map(
    (header) => `${header}\nanna,mia\nben,mia\n`,
  ),
]

/** Files for `adopt` that list show-1 and show-2. */
export const adoptFiles = [
  '# Open rooms\nshow-1\nshow-2\n',
  '["show-1", "show-2"]',
  'show-1,Morning\nshow-2,Evening\n',
  'sep=;\nname;room id\nMorning;show-1\n# Closed;show-3\nEvening;show-2\n',
]
