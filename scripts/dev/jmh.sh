#!/usr/bin/env bash
# Runs the micro-benchmarks of the hot parts (JMH): log append beside a bare write, validation, the leader's rules.
#
# usage: scripts/dev/jmh.sh [--quick] [JMH OPTIONS AND PATTERNS]
#        scripts/dev/jmh.sh --storage | --colliding
#
#   --quick     runs one short iteration of each, to check that they work; the figures mean little
#   --storage   compacts, rolls and opens the same logs with Kafka's classes and Tidemark's, in turns, and scrubs one
#   --colliding compares a fetch of topics that all have one hash code with an ordinary fetch
#
# Examples: scripts/dev/jmh.sh LogAppend
#           scripts/dev/jmh.sh -prof gc Replica
#           scripts/dev/jmh.sh -rf json -rff target/jmh.json
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=../lib.sh
source "$(dirname "$0")/../lib.sh"

options=()
main=(org.openjdk.jmh.Main -foe true)
case ${1:-} in
  -h | --help) usage; exit 0 ;;
  --quick) shift; options=(-wi 1 -w 500ms -i 1 -r 500ms -f 1) ;;
  --storage) shift; main=(io.tidemark.broker.storage.log.StorageBench) ;;
  --colliding) shift; main=(io.tidemark.broker.net.CollidingFetchBench) ;;
  --*) die "unknown option $1 (--help explains)" ;;
esac

require_maven
cd "$ROOT"
echo "building" >&2
mvn -B -q -Dstyle.color=never -DskipTests package dependency:build-classpath -Dmdep.outputFile=target/test.classpath >&2 \
  || die "the build failed"
exec "$JAVA" -cp "broker-node/target/test-classes:broker-node/target/classes:$(<broker-node/target/test.classpath)" \
  "${main[@]}" "${options[@]}" "$@"
