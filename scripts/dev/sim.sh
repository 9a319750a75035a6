#!/usr/bin/env bash
# Runs simulated clusters, each from one seed: the real brokers and the real controller rules run in virtual time, with
# faults.
#
# usage: scripts/dev/sim.sh [OPTIONS] [--seed N | --count N | --minutes M]
#        scripts/dev/sim.sh [OPTIONS] mutants [NAME]...
#        scripts/dev/sim.sh [OPTIONS] durability
#        scripts/dev/sim.sh --quorum [--with played|real] [OPTIONS] [mutants [NAME]...]
#        scripts/dev/sim.sh [--no-build] explore [--states N] [--bounds "NAME=N ..."]
#        scripts/dev/sim.sh [--no-build] explore mutants [NAME]...
#
#   --seed N      runs this seed; prints its trace if a check fails
#   --count N     number of seeds (100)
#   --minutes M   runs seeds for M minutes
#   --with NAME   runs seeds of this kind. Each kind is a range of numbers, whose first seed is in brackets:
#                   plain (1)                       crashes, losses of power and faults of the network
#                   stops (800000000)               one broker stops in order, and the others lose power
#                   late-epochs (900000000)         brokers store new leader epochs late, as in a large failover
#                   compaction (1000000000)         the topics are compacted
#                   bit-flips (2000000000)          bits flip in cold segments
#                   slow-machines (3000000000)      machines become slow instead
#                   transactions (4000000000)       clients use transactions, in short runs
#                   long-transactions (5000000000)  the same in runs of the usual length, beside the usual clients
#                   transaction-plots (6000000000)  one plot of transactions is the only fault
#                   mixed (7000000000)              each seed draws slow machines, transactions, compaction and snapshots
#                   tombstones (8000000000)         all such seeds compact, and remove tombstones and markers early
#                   moves (9000000000)              the balancer moves replicas, and deleted topics are restored
#                   disks (10000000000)             brokers also have several disks
#                   full-disks (11000000000)        these are of unequal size, and fill up
#                   backups (12000000000)           clusters of the last five kinds are backed up and restored
#                   mirrors (13000000000)           such a cluster mirrors a model of Kafka (even seeds) or a twin (odd)
#                   tier (14000000000)              such a cluster has a cold tier, and some have backups or mirrors
#                   everything (15000000000)        each cluster has all these features together
#                 With --strict, --loss or --sites, it runs only their seeds that have this feature, such as tier
#   --from N      the first seed (1); with --with NAME, N may also count from 0 within that range
#   --strict      the same as --from 16000000000: one machine may lose power, disks and files, and a judge that knows only
#                 what clients sent and were answered accepts no loss (docs/internals/simulation-strict.md)
#   --loss        the same as --from 17000000000: in each seed a log loses its committed end
#   --sites       the same as --from 18000000000: like --strict, but the topics want several racks, and one whole site
#                 may lose its data
#   --judge-alone ignores the violations that other checks than that judge find
#   --schedule S  runs the saved schedule of faults with this name, or this file, with its own seed and the next ones
#   --shrink NAME shrinks the failure of a --schedule, or of a --seed from 16000000000 on, and saves it as a test
#   --transactions  the same as --with transactions
#   --mixed       the same as --with mixed
#   --threads N   runs N seeds at a time (1); that is faster than N commands, which each compile the product
#   --each        prints a line for each seed
#   --events N    events to show of a failed seed's trace (60)
#   --no-build    uses the classes of the last build
#
# A violation is printed with its seed, the commit, the last events and the command that replays it. The last line is a
# summary. The exit status is 1 if there was a violation.
#
# mutants: applies each patch of broker-node/src/test/resources/io/tidemark/broker/sim/mutants (or those named), which
# plants a fault, to a copy, builds it and runs seeds until one fails; prints how many it took. The exit status is 1 if
# a patch does not apply or compile, or if its fault is not found within --count seeds (500).
#
# durability: crashes processes or cuts the power, of one broker at a time or of all at once, with both values of
# log.durability, and with flush.messages=1 for the topic; --count seeds each (100). Prints a table of what was lost.
# The exit status is 1 if a simulation found a violation, such as a loss without an unclean election.
#
# --quorum: judges real controllers on the real Ratis instead, in real time (docs/internals/simulation-quorum.md). Each
# seed runs one controller against played peers, and then a whole quorum; --with chooses one of the two, and --count is
# 20 by default. It takes --seed, --from, --minutes, --schedule, --shrink, --threads, --each and --events, and --log
# prints the controllers' own log.
#
# explore: runs every order of events of a small cluster, breadth first, within bounds (docs/internals/exploration.md). Prints the
# number of states, their depth, and whether some are left. If a promise is broken, prints the shortest way there as a
# scenario, with exit status 1. With mutants: does this for the planted faults whose patches contain "explore:" and
# bounds. Bounds that begin with the word "transactions" explore transactions instead of replication.
#
#   --states N    maximum number of states (2000000)
#   --bounds ...  see the class Bounds; bounds that are not named have their defaults
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=../lib.sh
source "$(dirname "$0")/../lib.sh"

PATCHES=broker-node/src/test/resources/io/tidemark/broker/sim/mutants
# Faults for the exploration only, because random runs hardly ever find them.
MORE_PATCHES=broker-node/src/test/resources/io/tidemark/broker/explore/mutants
module=broker-node
main=io.tidemark.broker.sim.SimMain
jvm=()
options=()
explore=
exploring=()
count=
build=1
mutants=
durability=
names=()
while [[ $# -gt 0 ]]; do
  case $1 in
    -h | --help) usage; exit 0 ;;
    --seed | --count | --minutes | --from | --events | --threads)
      [[ ${2:-} =~ ^[0-9]+$ ]] || die "$1 needs a number"
      if [[ $1 == --count ]]; then count=$2; else options+=("$1" "$2"); fi
      shift
      ;;
    --states | --bounds)
      [[ -n $explore && -n ${2:-} ]] || die "$1 needs a value, and belongs to explore"
      exploring+=("$1" "$2")
      shift
      ;;
    --transactions) options+=(--from 4000000000) ;;
    --mixed) options+=(--from 7000000000) ;;
    --strict) options+=(--from 16000000000) ;;
    --loss) options+=(--from 17000000000) ;;
    --sites) options+=(--from 18000000000) ;;
    --each | --judge-alone) options+=("$1" true) ;;
    --schedule | --shrink | --with)
      [[ -n ${2:-} ]] || die "$1 needs a name"
      options+=("$1" "$2")
      shift
      ;;
    --quorum)
      module=metadata-quorum
      main=io.tidemark.quorum.ratis.judge.QuorumSimMain
      PATCHES=$module/src/test/resources/io/tidemark/quorum/ratis/judge/mutants
      jvm=(-Djava.nio.file.spi.DefaultFileSystemProvider=io.tidemark.quorum.ratis.judge.WatchedFiles)
      ;;
    --log) options+=("$1") ;;
    --no-build) build= ;;
    explore) explore=1 ;;
    mutants) mutants=1 ;;
    durability) durability=1 ;;
    -*) die "unknown option $1 (--help explains)" ;;
    *) [[ -n $mutants ]] || die "unknown argument $1 (--help explains)"; names+=("$1") ;;
  esac
  shift
done

require_maven
cd "$ROOT"
if [[ -n $build ]]; then
  echo "building" >&2
  mvn -B -q -Dstyle.color=never -pl "$module" -am -DskipTests test-compile dependency:build-classpath \
    -Dmdep.outputFile=target/test.classpath >&2 || die "the build failed"
fi
[[ -s $module/target/test.classpath ]] || die "the tests are not compiled yet: leave out --no-build"
classes=$module/target/test-classes:$module/target/classes:$(<"$module/target/test.classpath")
commit=$(git describe --always --dirty --abbrev=12 2>/dev/null || echo unknown)

# Runs the simulation with the class directory $1, if any, before all others.
simulate() {
  local first=$1
  shift
  "$JAVA" -Xmx1g -XX:+UseSerialGC "${LIBRARY_OPTIONS[@]}" ${jvm[@]+"${jvm[@]}"} -Dsim.commit="$commit" \
    -cp "${first:+$first:}$classes" "$main" "$@"
}

if [[ -n $durability ]]; then
  main=io.tidemark.broker.sim.DurabilityMain simulate "" "${count:-100}"
  exit
fi

# Runs the exploration with the class directory $1, if any, before all others.
explore() {
  local first=$1
  shift
  "$JAVA" -Xmx3g -XX:+UseSerialGC -cp "${first:+$first:}$classes" io.tidemark.broker.explore.ExploreMain "$@"
}

if [[ -z $mutants ]]; then
  if [[ -n $explore ]]; then
    explore "" "${exploring[@]}"
  else
    simulate "" ${count:+--count "$count"} "${options[@]}"
  fi
  exit
fi

# Applies the patch $1 to copies in the directory $2 and compiles them; the classes are in $2/classes.
plant() {
  local patch=$1 directory=$2 file files=()
  rm -rf "$directory"
  mkdir -p "$directory/classes"
  while read -r file; do
    files+=("$directory/$file")
    mkdir -p "$directory/$(dirname "$file")"
    cp "$file" "$directory/$file"
  done < <(sed -n 's|^+++ b/||p' "$patch")
  patch --quiet --no-backup-if-mismatch -p1 -d "$directory" < "$patch" || return 1
  "$(dirname "$(readlink -f "$JAVA")")/javac" -nowarn -proc:none -implicit:none -cp "$classes" -d "$directory/classes" \
    "${files[@]}" 2> "$directory/javac.log" || { cat "$directory/javac.log" >&2; return 1; }
}

if [[ ${#names[@]} -eq 0 ]]; then
  if [[ -n $explore ]]; then
    mapfile -t patches < <(grep -l '^explore:' "$PATCHES"/*.patch "$MORE_PATCHES"/*.patch)
  else
    patches=("$PATCHES"/*.patch)
  fi
  for patch in "${patches[@]}"; do names+=("$(basename "$patch" .patch)"); done
fi
mkdir -p "$module/target/mutants"
missed=0
for name in "${names[@]}"; do
  directory=$module/target/mutants/$name
  patch=$PATCHES/$name.patch
  [[ -s $patch ]] || patch=$MORE_PATCHES/$name.patch
  [[ -s $patch ]] || die "unknown planted fault $name"
  from=$(sed -n 's/^from seed: *//p' "$patch")
  read -ra own < <(sed -n 's/^options: *//p' "$patch"; echo)
  if ! plant "$patch" "$directory" > "$directory.log" 2>&1; then
    [[ -s $directory.log ]] && cat "$directory.log" >&2
    result="DOES NOT APPLY OR COMPILE"
    missed=$((missed + 1))
  elif [[ -n $explore ]]; then
    bounds=$(sed -n 's/^explore: *//p' "$patch")
    if explore "$directory/classes" --bounds "$bounds" "${exploring[@]}" > "$directory.log" 2>&1; then
      result="NOT FOUND: $(tail -1 "$directory.log")"
      missed=$((missed + 1))
    else
      result=$(sed -n 's/^broken after/found after/p' "$directory.log")
      if [[ -z $result ]]; then
        result="BROKEN: $(tail -1 "$directory.log")"
        missed=$((missed + 1))
      fi
    fi
  elif simulate "$directory/classes" --count "${count:-500}" --failures 1 --from "${from:-1}" "${own[@]}" \
    "${options[@]}" \
    > "$directory.log" 2>&1; then
    result="NOT FOUND: $(tail -1 "$directory.log")"
    missed=$((missed + 1))
  else
    result=$(sed -n 's/^seed \([0-9]*\) commit [^ ]*: .*Violation: \(.*\)/found by seed \1: \2/p' "$directory.log" | head -1)
    if [[ -z $result ]]; then
      result="BROKEN: $(tail -1 "$directory.log")"
      missed=$((missed + 1))
    fi
  fi
  printf '%-40s %s\n' "$name" "${result:0:150}"
done
echo "$((${#names[@]} - missed)) of ${#names[@]} planted faults found"
[[ $missed -eq 0 ]]
