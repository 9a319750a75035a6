# Lets containerd run the image $1 as the services of the compose file, and fills them. ImageTest has written their
# variables to NAME.env. See roots.sh for the namespaces.
# shellcheck shell=bash
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=checks.sh
source "$(dirname "$0")/checks.sh"
# shellcheck source-path=SCRIPTDIR source=roots.sh
source "$(dirname "$0")/roots.sh"

NODES=(kafka-{1,2,3})
RECORDS=1200000
# /run is this script's own, so ctr reaches no other containerd.
export CONTAINERD_ADDRESS=/run/containerd.sock
# runc makes a cgroup with a relative path below its own one, and removes it with the task.
cgroups=tidemark-$RANDOM

finish() {
  [[ $? -eq 0 ]] || tail -n 25 ./*.log
  for name in $(ctr tasks list --quiet); do
    ctr tasks delete --force "$name" || true
  done
}
trap finish EXIT

# ctr allows a container 1,024 open files, and has no option for that. Without its entry, the limit is this script's.
cat >runc <<'RUNC'
#!/bin/sh
[ ! -e config.json ] || sed -i 's/"rlimits":[^]]*],//' config.json
exec runc "$@"
RUNC
chmod +x runc

# Starts the container $1 with the further arguments of "ctr run".
start() {
  : >"$1.log"
  ctr run --detach --log-uri "file://$PWD/$1.log" --cgroup "$cgroups-$1" --with-ns "network:/run/netns/$1" --seccomp \
    --runc-binary "$PWD/runc" --mount "type=bind,src=$PWD/hosts,dst=/etc/hosts,options=bind:ro" "${@:2}"
}

start_node() {
  install -d -o 1000 "$1"/{data,tmp}
  start "$1" --env-file "$1.env" --memory-limit $((1 << 30)) --cpus 1 --read-only \
    --mount "type=bind,src=$PWD/$1/data,dst=/var/lib/kafka/data,options=bind" \
    --mount "type=bind,src=$PWD/$1/tmp,dst=/tmp,options=bind" \
    --mount type=cgroup,src=cgroup,dst=/sys/fs/cgroup,options=ro "$image" "$1"
}

call() { ctr tasks exec --exec-id "call-$RANDOM" "$1" timeout 300 "${@:2}" </dev/null; }
in_sync() { for name in "$@"; do await call "$name" wget -qO- http://localhost:10092/insyncz; done; }

echo "== the import"
printf '%s\n' 'version = 2' 'disabled_plugins = ["io.containerd.grpc.v1.cri", "io.containerd.internal.v1.opt"]' >containerd.toml
containerd --config containerd.toml --root "$PWD/store" --address "$CONTAINERD_ADDRESS" >containerd.log 2>&1 &
await ctr version
ctr images import "$1"
# The kernel would write the unpacked image half a minute later, and the controllers' syncs would wait behind it.
sync --file-system .
image=$(ctr images list --quiet | grep '^localhost/tidemark:')

echo "== three nodes, which read their limits"
for name in "${NODES[@]}" client; do
  connect "$name"
  publish_name "$name"
done
for name in "${NODES[@]}"; do start_node "$name"; done
start client "$image" client sleep infinity
for name in "${NODES[@]}"; do await_log "$name" 'Transitioning from RECOVERY to RUNNING'; done
in_sync "${NODES[@]}"
prints '^1000$' call kafka-1 id -u
prints '-Xmx256m.*-XX:AOTCache=' call kafka-1 xargs -0 -a /proc/1/cmdline
prints 'processors: 1' cat kafka-1.log
prints kafka-3 call client wget -qO- --header 'X-Tidemark-Console: 1' http://kafka-1:13092/api/v1/cluster
! grep '^warning' kafka-?.log || fail "a node objects to its variables"

echo "== 1,000 partitions on each node, and more records than its memory holds, at full speed"
prints '3 replicas' call client tidemark topic create t -p 1000 -b kafka-1:9092
call client kafka-producer-perf-test --bootstrap-server kafka-1:9092 --topic t --num-records $RECORDS --record-size 1100 \
  --throughput -1 2>&1 | tee producer.log | tail -n 1
prints "$RECORDS records sent" cat producer.log
prints ", $RECORDS, " call client kafka-consumer-perf-test --bootstrap-server kafka-1:9092 --topic t --num-records $RECORDS \
  --timeout 120000
# Nothing restarts a node, so one that answers has not been killed.
in_sync "${NODES[@]}"
for name in "${NODES[@]}"; do call "$name" grep -E 'VmHWM|RssAnon' /proc/1/status; done

echo "== a new container is no new machine"
ctr tasks delete --force kafka-1
ctr containers delete kafka-1
start_node kafka-1
await_log kafka-1 'Transitioning from RECOVERY to RUNNING'
in_sync kafka-1
prints 'after a crash of the process' cat kafka-1.log
