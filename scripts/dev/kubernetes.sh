#!/usr/bin/env bash
# Tests the Helm chart on a real Kubernetes in namespaces of its own (Debian, as root). It installs the chart, and takes
# the steps while two clients write numbered records. After each step it reads all records, and prints the longest pause.
#
# usage: scripts/dev/kubernetes.sh [--image FILE] [--combined] [--limits] [STEP]...
#        scripts/dev/kubernetes.sh [--image FILE] --bare
#
#   --image FILE  takes this archive of "dist.sh --image"; otherwise it keeps one current in broker-node/target/image
#   --combined    installs three plain nodes with both roles, in place of six with TLS and logins
#   --limits      enforces the pods' limits of memory, in cgroups (version 1) below those of this script
#   --bare        starts only Kubernetes, until Ctrl-C, and prints how to reach it
#
# The steps; by default all:
#   scale      adds a broker, sees a smaller upgrade and a rollback refused, retires the broker, and removes it
#   roll       makes a rolling update
#   delete     deletes a leader's pod, which returns at another address
#   vanish     takes a leader's address away first, as the loss of its machine does
#   evict      evicts two brokers, and deletes the second one after the budget's refusal
#   kill       sends SIGKILL to all brokers
#   wipe       deletes the volume of a controller, and of a broker
#   renew      renews the secret with the certificate
#   check      runs "cluster check" and "cluster bundle" in a pod
#   reinstall  uninstalls the release, and installs it again
#
# With TIDEMARK_BUILT=yes it uses the classes and jars of its last run.
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=../lib.sh
source "$(dirname "$0")/../lib.sh"

# A wrong option must not cost an installation and a build.
for word in "$@"; do
  case $word in
    -h | --help) usage; exit 0 ;;
    --image | --combined | --limits | --bare) ;;
    -*) die "unknown option $word (--help explains)" ;;
  esac
done
software=$ROOT/scripts/dev/test-software.sh
"$software" check kubernetes || "$software" kubernetes
"$software" check kubernetes || die "Kubernetes needs root, with the right to make namespaces"
require_maven
require_class_path
if [[ -z ${TIDEMARK_BUILT:-} ]]; then
  mvn -B -q -Dstyle.color=never -f "$ROOT" test-compile dependency:build-classpath -Dmdep.outputFile=target/test.classpath
fi
exec env -C "$ROOT/broker-node" "$JAVA" -Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData \
  "-Dlog4j2.configurationFile=$ROOT/config/log4j2-tools.xml" \
  -cp "target/test-classes:target/classes:$(<"$ROOT/broker-node/target/test.classpath")" \
  io.tidemark.packaging.kubernetes.KubernetesMain "$@"
