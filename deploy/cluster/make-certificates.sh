#!/usr/bin/env bash
# Manages the certificates of the EventStoreDB cluster with es-gencert-cli. See deploy/cluster/README.md.
#
#   make              creates the certificate authority (CA) and each node's certificate, if they are missing
#   renew             issues new certificates for all nodes from the existing CA
#   new-authority     creates a new CA; the old one stays trusted until forget-authority
#   forget-authority  trusts only the new CA
#
# NODES lists the node names, and NODE_OWNER is the user that they run as. A node reloads its certificate on SIGHUP.
set -euo pipefail

authority=${AUTHORITY:-/authority}
trusted=${TRUSTED:-/trusted}
nodes=${NODES_FOLDER:-/nodes}

make_authority() {
  # The tool creates the directory itself. A draft keeps a partial result from being mistaken for a complete one.
  rm -rf "$authority/new"
  es-gencert-cli create-ca -out "$authority/new"
  # The tool exits with code 0 even if it fails.
  test -f "$authority/new/ca.key"
  if [ -d "$authority/current" ]; then
    rm -rf "$authority/previous"
    mv "$authority/current" "$authority/previous"
  fi
  mv "$authority/new" "$authority/current"
}

trust() {
  mkdir -p "$trusted/authorities"
  rm -f "$trusted"/authorities/*.crt
  for which in current previous; do
    if [ -f "$authority/$which/ca.crt" ]; then cp "$authority/$which/ca.crt" "$trusted/authorities/$which.crt"; fi
  done
  # Nodes read every file in the directory, but the client needs one file with all certificates.
  cat "$trusted"/authorities/*.crt > "$trusted/ca.crt.new"
  mv "$trusted/ca.crt.new" "$trusted/ca.crt"
  chmod 755 "$trusted/authorities"
  chmod 644 "$trusted"/authorities/*.crt "$trusted/ca.crt"
}

make_node() {
  local folder="$nodes/$1"
  rm -rf "$folder/new"
  es-gencert-cli create-node -ca-certificate "$authority/current/ca.crt" -ca-key "$authority/current/ca.key" \
    -out "$folder/new" -dns-names "$1,localhost" -ip-addresses 127.0.0.1
  chmod 400 "$folder/new/node.key"
  chmod 444 "$folder/new/node.crt"
  chown "$NODE_OWNER" "$folder/new/node.key" "$folder/new/node.crt"
  mv -f "$folder/new/node.key" "$folder/new/node.crt" "$folder/"
  rmdir "$folder/new"
}

case "${1:-make}" in
  make)
    if [ ! -f "$authority/current/ca.crt" ]; then make_authority; fi
    trust
    for node in $NODES; do
      # The certificate is moved after the key, so its presence proves that both exist.
      if [ ! -f "$nodes/$node/node.crt" ]; then make_node "$node"; fi
    done
    ;;
  renew) for node in $NODES; do make_node "$node"; done ;;
  new-authority)
    make_authority
    trust
    ;;
  forget-authority)
    rm -rf "$authority/previous"
    trust
    ;;
  *)
    echo "Unknown command: $1. Use make, renew, new-authority, or forget-authority." >&2
    exit 64
    ;;
esac
