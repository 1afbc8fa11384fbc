// Checks the installation. This file is plain JavaScript, so that an older Node can print the error.
import process from 'node:process'

const minimumVersion = 26

/** Prints a problem with the installation, and exits with EX_CONFIG from sysexits.h. */
export const exitWithError = (message) => {
  process.stderr.write(`${message}\n`)
  process.exit(78)
}

export const exitUnlessNodeIsSupported = () => {
  if (parseInt(process.versions.node, 10) < minimumVersion) {
    exitWithError(`Room Ledger needs Node ${minimumVersion} or later, and this is ${process.version}. Install it from https://nodejs.org`)
  }
}
