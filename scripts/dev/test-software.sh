#!/usr/bin/env bash
# Checks and installs the software that some tests need besides a JDK, Maven and bash: clients of other languages, hosts
# on this machine, a browser, Prometheus, sslscan, S3 servers. Without it these tests are skipped, and the build names
# them at the end.
#
# usage: scripts/dev/test-software.sh install        installs all of it but Kubernetes (Debian, as root)
#        scripts/dev/test-software.sh install NAME...  installs only this software
#        scripts/dev/test-software.sh kubernetes     installs Kubernetes too, which takes 700 MB
#        scripts/dev/test-software.sh check NAME     exit status 0 if it is installed, 1 if not, 2 if a right is missing
#        scripts/dev/test-software.sh list           each name, and whether it is installed
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=../lib.sh
source "$(dirname "$0")/../lib.sh"

NAMES=(git kcat kafka-python confluent-kafka kafkajs oidc-provider java-3 hosts sshd slow-disks small-disks faketime
  browser browser-driver prometheus sslscan prlimit containers images cgroups shells loop-devices helm kubernetes
  seaweedfs s3proxy power-cuts node python sarama ipv6 xfs systemd gcc)
KAFKAJS_VERSION=2.2.4
OIDC_PROVIDER_VERSION=9.17.0
JAVA_3_VERSION=3.9.1
S3PROXY_VERSION=2.6.0
# Not below target: "mvn clean" must not remove it.
CLIENTS=$ROOT/.clients
CACHE=~/.cache/tidemark
MISSING=1
NOT_ALLOWED=2

has_kafkajs() {
  command -v node >/dev/null \
    && [[ $(sed -n 's/^ *"version": "\(.*\)",*$/\1/p' "$CLIENTS/node_modules/kafkajs/package.json" 2>/dev/null) == "$KAFKAJS_VERSION" ]]
}

has_fusepy() {
  /usr/bin/python3 -c 'import fusepy' 2>/dev/null || /usr/bin/python3 -c 'import fuse' 2>/dev/null
}

has_faketime() {
  compgen -G '/usr/lib*/*/faketime/libfaketimeMT.so.1' >/dev/null || compgen -G '/usr/lib*/faketime/libfaketimeMT.so.1' >/dev/null
}

has_browser() {
  command -v chromium >/dev/null || command -v chromium-browser >/dev/null || command -v google-chrome >/dev/null
}

has_pod_network() {
  [[ -x /usr/lib/cni/bridge ]] && hash dnsmasq iptables busybox 2>/dev/null && ! ldd /bin/busybox &>/dev/null
}

# Hosts are network namespaces. Only root can create them, and not on every machine.
can_make_hosts() {
  local name=tidemark-check-$$
  ip netns add "$name" 2>/dev/null && ip netns delete "$name"
}

can_mount() {
  local directory
  directory=$(mktemp -d)
  mount -t tmpfs -o size=1m tidemark-check "$directory" 2>/dev/null && umount "$directory" && rmdir "$directory" && return
  rmdir "$directory"
  return 1
}

# Only version 1 of cgroups lets a cgroup with processes have children with limits of memory.
can_make_cgroup() {
  local child
  child=/sys/fs/cgroup/memory$(sed -n 's/^[0-9]*:memory://p' /proc/self/cgroup)/tidemark-check-$$
  mkdir "$child" 2>/dev/null && rmdir "$child"
}

check() {
  case $1 in
    git) command -v git >/dev/null || return $MISSING ;;
    kcat) command -v kcat >/dev/null || return $MISSING ;;
    kafka-python) /usr/bin/python3 -c 'import kafka' 2>/dev/null || return $MISSING ;;
    confluent-kafka) /usr/bin/python3 -c 'import confluent_kafka' 2>/dev/null || return $MISSING ;;
    node) hash node npm 2>/dev/null && [[ $(node -p 'parseInt(process.versions.node)') -ge 26 ]] || return $MISSING ;;
    python) /usr/bin/python3 -c 'import socket' 2>/dev/null || return $MISSING ;;
    kafkajs) has_kafkajs || return $MISSING ;;
    oidc-provider) command -v node >/dev/null && [[ -d $CACHE/$1/node_modules/$1 ]] || return $MISSING ;;
    java-3) [[ -s $CLIENTS/java-3/kafka-clients.jar ]] || return $MISSING ;;
    hosts)
      command -v ip >/dev/null && /usr/bin/python3 -c 'import socket' 2>/dev/null || return $MISSING
      can_make_hosts || return $NOT_ALLOWED
      ;;
    sshd) [[ -x /usr/sbin/sshd ]] && command -v ssh >/dev/null || return $MISSING ;;
    slow-disks)
      has_fusepy || return $MISSING
      [[ $(id -u) -eq 0 ]] && (exec 3<>/dev/fuse) 2>/dev/null || return $NOT_ALLOWED
      ;;
    small-disks) can_mount || return $NOT_ALLOWED ;;
    loop-devices)
      command -v mkfs.ext4 >/dev/null && command -v debugfs >/dev/null || return $MISSING
      can_mount && [[ -w $(losetup --find 2>/dev/null) ]] && unshare --mount true 2>/dev/null || return $NOT_ALLOWED
      ;;
    power-cuts)
      command -v xfs_io >/dev/null || return $MISSING
      check loop-devices
      ;;
    xfs)
      check power-cuts || return
      grep -qw xfs /proc/filesystems || return $NOT_ALLOWED
      ;;
    ipv6) grep -qs '^0*1 ' /proc/net/if_inet6 || return $NOT_ALLOWED ;;
    sarama) command -v go >/dev/null && [[ -d /usr/share/gocode/src/github.com/Shopify/sarama ]] || return $MISSING ;;
    systemd)
      hash systemd-nspawn ssh 2>/dev/null || return $MISSING
      check containers || return
      check hosts || return
      [[ -w /sys/fs/cgroup/systemd || -w /sys/fs/cgroup/cgroup.procs ]] || return $NOT_ALLOWED
      ;;
    faketime) has_faketime || return $MISSING ;;
    browser) has_browser || return $MISSING ;;
    browser-driver) has_browser && command -v chromedriver >/dev/null || return $MISSING ;;
    prometheus) hash prometheus promtool 2>/dev/null || return $MISSING ;;
    sslscan | prlimit | gcc) command -v "$1" >/dev/null || return $MISSING ;;
    images) hash buildah containerd ctr runc docker-compose 2>/dev/null || return $MISSING ;;
    cgroups) can_make_cgroup || return $NOT_ALLOWED ;;
    containers)
      command -v debootstrap >/dev/null && command -v ip >/dev/null || return $MISSING
      unshare --mount --net --pid --fork --mount-proc true 2>/dev/null || return $NOT_ALLOWED
      ;;
    helm) [[ -x $CACHE/helm/bin/helm ]] || return $MISSING ;;
    seaweedfs) [[ -x $CACHE/seaweedfs/bin/weed ]] || return $MISSING ;;
    s3proxy) [[ -s $CACHE/s3proxy/s3proxy-jar-with-dependencies.jar ]] || return $MISSING ;;
    kubernetes)
      [[ -x $CACHE/kubernetes/bin/kubelet ]] && has_pod_network && check helm && check images || return $MISSING
      check containers
      ;;
    shells) command -v zsh >/dev/null && command -v fish >/dev/null || return $MISSING ;;
    *) die "unknown name $1; choose from ${NAMES[*]}" ;;
  esac
}

need_apt() {
  [[ $(id -u) -eq 0 ]] && command -v apt-get >/dev/null \
    || die "missing: $*; on Debian, as root: apt-get install -y $*"
  apt-get update -q
}

# Takes only the programs from their package, which would also start a service.
install_prometheus() {
  need_apt prometheus
  local directory
  directory=$(mktemp -d)
  (cd "$directory" && apt-get download -q prometheus)
  dpkg-deb --extract "$directory"/prometheus_*.deb "$directory"
  install "$directory"/usr/bin/{prometheus,promtool} /usr/local/bin/
  rm -r "$directory"
}

# Puts the jar of the artifact $2 into the folder $1.
install_from_maven() {
  require_maven
  mkdir -p "$1"
  (cd "$1" && mvn -B -q -Dstyle.color=never org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy \
    "-Dartifact=$2" -Dmdep.stripVersion "-DoutputDirectory=$PWD")
}

# Installs packages that Debian lacks in the folder $1 of the cache.
install_from_conda_forge() {
  command -v micromamba >/dev/null || die "missing: micromamba, which installs ${*:2} from conda-forge"
  micromamba create -q -y -p "$CACHE/$1" --override-channels -c conda-forge "${@:2}"
}

install_kubernetes() {
  local packages=(containernetworking-plugins dnsmasq-base iptables busybox-static)
  if ! has_pod_network; then
    need_apt "${packages[@]}"
    DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends "${packages[@]}"
  fi
  [[ -x $CACHE/kubernetes/bin/kubelet ]] || install_from_conda_forge kubernetes kubernetes-{server,client}=1.34 etcd
}

# The names to install, with a space before and after each; without a name, all are installed.
chosen=

# Succeeds unless one of these names is to be installed.
spare() {
  local name
  for name in "$@"; do
    [[ -n ${chosen// /} && $chosen != *" $name "* ]] || return 1
  done
}

install_chosen() {
  local packages=()
  spare git || check git || packages+=(git)
  spare kcat || check kcat || packages+=(kcat)
  spare kafka-python || check kafka-python || packages+=(python3-kafka)
  spare confluent-kafka || check confluent-kafka || packages+=(python3-confluent-kafka)
  spare hosts containers systemd || command -v ip >/dev/null || packages+=(iproute2)
  spare hosts python systemd || check python || packages+=(python3-minimal)
  spare sshd systemd || check sshd || packages+=(openssh-server openssh-client)
  spare slow-disks || has_fusepy || packages+=(python3-fusepy)
  spare loop-devices power-cuts xfs || command -v debugfs >/dev/null || packages+=(e2fsprogs)
  spare power-cuts xfs || command -v xfs_io >/dev/null || packages+=(xfsprogs)
  spare faketime || has_faketime || packages+=(libfaketime)
  local program
  for program in buildah containerd runc docker-compose; do
    spare images || command -v "$program" >/dev/null || packages+=("$program")
  done
  spare prlimit || check prlimit || packages+=(util-linux)
  spare gcc || check gcc || packages+=(gcc libc6-dev)
  spare sslscan || check sslscan || packages+=(sslscan)
  spare containers systemd || command -v debootstrap >/dev/null || packages+=(debootstrap)
  spare systemd || command -v systemd-nspawn >/dev/null || packages+=(systemd-container)
  spare sarama || check sarama || packages+=(golang-go golang-github-shopify-sarama-dev)
  spare shells || check shells || packages+=(zsh fish)
  spare browser browser-driver || has_browser || packages+=(chromium)
  spare browser-driver || check browser-driver || packages+=(chromium-driver)
  if [[ ${#packages[@]} -gt 0 ]]; then
    need_apt "${packages[@]}"
    DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends "${packages[@]}"
  fi
  spare prometheus || check prometheus || install_prometheus
  spare node kafkajs oidc-provider || check node || die "missing: Node.js 26 or later with npm, from https://nodejs.org"
  if ! spare kafkajs && ! has_kafkajs; then
    mkdir -p "$CLIENTS"
    npm install --silent --no-audit --no-fund --no-package-lock --prefix "$CLIENTS" "kafkajs@$KAFKAJS_VERSION"
  fi
  spare oidc-provider || check oidc-provider || npm install --silent --no-audit --no-fund --no-package-lock \
    --prefix "$CACHE/oidc-provider" "oidc-provider@$OIDC_PROVIDER_VERSION"
  # Kafka's last Java client whose transactions all have one epoch.
  spare java-3 || check java-3 || install_from_maven "$CLIENTS/java-3" "org.apache.kafka:kafka-clients:$JAVA_3_VERSION"
  spare s3proxy || check s3proxy \
    || install_from_maven "$CACHE/s3proxy" "org.gaul:s3proxy:$S3PROXY_VERSION:jar:jar-with-dependencies"
  spare seaweedfs || check seaweedfs || install_from_conda_forge seaweedfs seaweedfs=4.18
  spare helm || check helm || install_from_conda_forge helm kubernetes-helm=4
}

case ${1:-} in
  -h | --help) usage; exit 0 ;;
  install)
    shift
    for name in "$@"; do check "$name" || true; done
    chosen=" $* "
    install_chosen
    [[ $chosen != *" kubernetes "* ]] || exec "$0" kubernetes
    ;;
  kubernetes) install_chosen; install_kubernetes ;;
  check)
    [[ $# -eq 2 ]] || die "check needs a name (--help explains)"
    check "$2"
    ;;
  list)
    for name in "${NAMES[@]}"; do
      status=0
      check "$name" || status=$?
      case $status in
        0) echo "$name: there" ;;
        "$MISSING") echo "$name: missing" ;;
        *) echo "$name: not allowed here" ;;
      esac
    done
    ;;
  *) die "unknown command ${1:-} (--help explains)" ;;
esac
