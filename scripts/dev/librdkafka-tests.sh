#!/usr/bin/env bash
# Runs librdkafka's own tests of transactions against a cluster. One number is changed: the topic of test 0129 gets
# segments of 1 MiB instead of 20,000 bytes, because Tidemark refuses smaller ones, as Kafka 4 does.
#
# usage: scripts/dev/librdkafka-tests.sh [--bootstrap HOST:PORT,... | --inventory FILE] [--only NUMBER]... [--build]
#
#   --bootstrap       a running cluster with three brokers, which may be Kafka's. Without it the script starts a cluster
#                     in a temporary directory and removes it
#   --inventory FILE  for that cluster (default config/local-3x3.conf)
#   --only NUMBER     0098 (read_committed, with transactions of the Java client and of librdkafka), 0103 (the
#                     transactional producer) or 0129 (a fetch with only aborted records); may be given more than once
#   --build           only downloads and compiles the tests
#
# It needs Debian with: apt-get install -y g++ make librdkafka-dev rapidjson-dev. The tests come from the source package
# of the installed library. Sources and logs are in target/librdkafka. The exit status is 0 only if every test passes.
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=../lib.sh
source "$(dirname "$0")/../lib.sh"

TESTS=(0098 0103 0129)
PACKAGES=(g++ make librdkafka-dev rapidjson-dev)
HERE=$ROOT/target/librdkafka
bootstrap=
inventory=$ROOT/config/local-3x3.conf
only=()
build_only=no
while [[ $# -gt 0 ]]; do
  case $1 in
    -h | --help) usage; exit 0 ;;
    --bootstrap) [[ $# -ge 2 ]] || die "$1 needs a value"; bootstrap=$2; shift 2 ;;
    --inventory) [[ $# -ge 2 ]] || die "$1 needs a value"; inventory=$2; shift 2 ;;
    --only)
      [[ $# -ge 2 && " ${TESTS[*]} " == *" $2 "* ]] || die "$1 needs one of: ${TESTS[*]}"
      only+=("$2")
      shift 2
      ;;
    --build) build_only=yes; shift ;;
    *) die "unknown argument $1 (--help explains)" ;;
  esac
done
[[ ${#only[@]} -gt 0 ]] || only=("${TESTS[@]}")

dpkg-query --status "${PACKAGES[@]}" >/dev/null 2>&1 || die "on Debian, as root: apt-get install -y ${PACKAGES[*]}"
version=$(dpkg-query --show --showformat '${source:Version}' librdkafka-dev)
sources=$HERE/$version

# Asks this machine's repositories for sources, with lists of its own: apt's configuration stays as it is.
download() {
  local apt=$HERE/apt file
  rm -rf "$apt" "$sources"
  mkdir -p "$apt"/{parts,lists/partial,cache} "$sources"
  for file in /etc/apt/sources.list /etc/apt/sources.list.d/*.{list,sources}; do
    [[ ! -e $file ]] || sed -E 's/^(Types: )?deb( .*)?$/\1deb-src\2/; s/^(Types: deb-src) deb-src/\1/' "$file" \
      >"$apt/parts/${file##*/}"
  done
  local options=(-q -o Dir::Etc::SourceList=/dev/null -o "Dir::Etc::SourceParts=$apt/parts"
    -o "Dir::State::Lists=$apt/lists" -o "Dir::Cache=$apt/cache")
  # Some repositories have no sources; the next command fails if the needed one is among them.
  apt-get "${options[@]}" update || true
  (cd "$apt" && apt-get "${options[@]}" source --download-only "librdkafka=$version")
  tar -xf "$apt"/librdkafka_*.orig.tar.* -C "$sources" --strip-components 1
  rm -r "$apt"
  sed -i 's/"segment.bytes", "20000"/"segment.bytes", "1048576"/' "$sources"/tests/0129-*.c
}

# Links against the installed library. The runner has a table of all tests; the entries of those that are not
# compiled stay unresolved and are never called.
compile() {
  cd "$sources"
  nice ./configure --no-download --disable-optimization
  grep -q 'define WITH_RAPIDJSON 1' config.h || die "configure did not find RapidJSON, so test 0098 would be skipped"
  cd tests
  local objects=(test.o testcpp.o rusage.o sockem.o sockem_ctrl.o tinycthread.o tinycthread_extra.o rdlist.o) test file
  for test in "${TESTS[@]}"; do
    for file in "$test"-*.c*; do objects+=("${file%.*}.o"); done
  done
  # test.o names the static libraries and a plug-in of another test as prerequisites, but needs none of them.
  nice make -o ../src/librdkafka.a -o ../src-cpp/librdkafka++.a -o interceptor_test "${objects[@]}"
  g++ -no-pie -Wl,--unresolved-symbols=ignore-in-object-files -o test-runner "${objects[@]}" \
    -lrdkafka++ -lrdkafka -lpthread -ldl -lm
}

# Test 0098 compiles and runs a Java producer, and expects the folders of a release of Kafka for that.
lay_out_kafka() {
  export KAFKA_PATH=$HERE/kafka
  mkdir -p "$KAFKA_PATH/bin"
  ln -sfn "$ROOT/scripts/kafka-tools/target/lib" "$KAFKA_PATH/libs"
  cat >"$KAFKA_PATH/bin/kafka-run-class.sh" <<END
#!/bin/sh
exec "$JAVA" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "\$CLASSPATH:$KAFKA_PATH/libs/*" "\$@"
END
  chmod +x "$KAFKA_PATH/bin/kafka-run-class.sh"
}

mkdir -p "$HERE"
if [[ ! -x $sources/tests/test-runner ]]; then
  echo "building the tests of librdkafka $version; the log is $HERE/build.log" >&2
  (download; compile) >"$HERE/build.log" 2>&1
fi
[[ $build_only == no ]] || exit 0

require_maven
"$ROOT/scripts/kafka.sh" --fetch
lay_out_kafka
work=$(mktemp -d "${TMPDIR:-/tmp}/tidemark-librdkafka.XXXXXX")
trap 'rm -rf "$work"' EXIT
trap 'exit 130' INT TERM
if [[ -z $bootstrap ]]; then
  require_class_path
  cluster=("$ROOT/scripts/cluster.sh" --inventory "$inventory" --data "$work/cluster")
  trap '"${cluster[@]}" down >&2; rm -rf "$work"' EXIT
  "${cluster[@]}" format >&2
  "${cluster[@]}" up >&2
  bootstrap=$("${cluster[@]}" bootstrap)
fi
# Test 0098 starts a Java program for each case, which takes too long on a busy machine.
printf '%s\n' "bootstrap.servers=$bootstrap" test.timeout.multiplier=5 >"$work/test.conf"

status=0
for test in "${only[@]}"; do
  log=$HERE/$test.log
  result=pass
  # The runner leaves out cases that the given version of Kafka lacks, and also exits with 0 if it skips a test.
  (cd "$sources/tests" && RDKAFKA_TEST_CONF=$work/test.conf TESTS=$test ./test-runner -p1 -V 4.3.1) >"$log" 2>&1 \
    && grep -q -E " ${test}_\w+ +\| +PASSED" "$log" && ! grep -q -E " ${test}_\w+ +\| +SKIPPED" "$log" \
    || { result=FAIL; status=1; }
  echo "$result: librdkafka $version, test $test ($log)"
done
exit "$status"
