#!/usr/bin/env bash
# Runs the same steps with every client (Java, kcat, confluent-kafka, kafka-python, kafkajs, sarama) against a cluster, and
# writes the tables of clients and features. The clients also log in over TLS, and sslscan examines every port.
#
# usage: scripts/dev/clients.sh [--install] [--out FILE] [--omit CLIENT,...] [--newer-python DIR]
#                               [--newer-librdkafka DIR]
#
#   --install         only installs the clients of other languages, and what else the tests need
#                     (scripts/dev/test-software.sh)
#   --out FILE        where the table goes (default docs/internals/clients.md)
#   --omit CLIENT,... leaves out kcat, confluent-kafka, kafka-python, kafkajs, sarama or java-3
#   --newer-python DIR
#                     also runs the transactions and the logins with the kafka-python in DIR, the parent of its folder
#                     "kafka". Debian's version has no transactions; 2.2 and later have
#   --newer-librdkafka DIR
#                     also runs the logins with kcat and the librdkafka.so.1 in DIR, such as that of conda-forge
#
# docs/internals/clients.md is made with the last two options.
#
# The tests RealClientsTest, SecuredClientsTest and TlsScanTest do the work; their exit status is this script's.
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=../lib.sh
source "$(dirname "$0")/../lib.sh"

out=$ROOT/docs/internals/clients.md
omit=
newer=
librdkafka=
install=no
while [[ $# -gt 0 ]]; do
  case $1 in
    -h | --help) usage; exit 0 ;;
    --install) install=yes; shift ;;
    --out) [[ $# -ge 2 ]] || die "$1 needs a value"; out=$2; shift 2 ;;
    --omit) [[ $# -ge 2 ]] || die "$1 needs a value"; omit=$2; shift 2 ;;
    --newer-python) [[ -d ${2:-}/kafka ]] || die "$1 needs a folder"; newer=$(cd "$2" && pwd); shift 2 ;;
    --newer-librdkafka)
      [[ -e ${2:-}/librdkafka.so.1 ]] || die "$1 needs a folder with librdkafka.so.1"
      librdkafka=$(cd "$2" && pwd)
      shift 2
      ;;
    *) die "unknown argument $1 (--help explains)" ;;
  esac
done

if [[ $install == yes ]]; then
  exec "$ROOT/scripts/dev/test-software.sh" install
fi
require_maven
mkdir -p "$(dirname "$out")"
out=$(cd "$(dirname "$out")" && pwd)/$(basename "$out")
cd "$ROOT"
secured=$(mktemp)
trap 'rm -f "$secured"' EXIT
mvn -B -q -Dstyle.color=never -pl broker-node -am test -Dtest=RealClientsTest,SecuredClientsTest,TlsScanTest \
  -Dsurefire.failIfNoSpecifiedTests=false "-Dtidemark.clients.table=$out" "-Dtidemark.clients.secured-table=$secured" \
  "-Dtidemark.clients.omit=$omit" "-Dtidemark.clients.newer-python=$newer" \
  "-Dtidemark.clients.newer-librdkafka=$librdkafka"
cat "$secured" >>"$out"
echo "the table is in $out"
