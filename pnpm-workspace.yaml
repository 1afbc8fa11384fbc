# The same install scripts as `allowScripts` in package.json, for people who use pnpm. pnpm fails on a script that is not listed here.
allowBuilds:
  protobufjs: false
  '@scarf/scarf': false
