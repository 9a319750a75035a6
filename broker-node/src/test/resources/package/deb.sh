# Installs, upgrades and purges the package $2 on the Debian root $1; see roots.sh.
# shellcheck shell=bash
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=checks.sh
source "$(dirname "$0")/checks.sh"
# shellcheck source-path=SCRIPTDIR source=roots.sh
source "$(dirname "$0")/roots.sh"

copy_root "$1" debian
cp "$2" debian/tmp/first.deb
dpkg-deb --raw-extract "$2" next
sed -i 's/^Version: .*/&+1/' next/DEBIAN/control
dpkg-deb -Znone --build next debian/tmp/next.deb

unit() { sed -n "s/^$1=//p" debian/lib/systemd/system/tidemark.service; }

start_unit() {
  local environment
  read -r -a environment <<<"$(unit Environment)"
  launch debian "$(unit User)" "${environment[@]}" sh -c "$(unit ExecStartPre) && exec $(unit ExecStart)"
}

inside debian 0 dpkg --install /tmp/first.deb >installed
prints '^$' ls -A debian/var/lib/tidemark
prints '^[^<]+ <[^@]+@[^>]+>$' dpkg-deb --field "$2" Maintainer
prints '^tidemark \(' zcat debian/usr/share/doc/tidemark/changelog.gz
prints formatted inside debian 0 sh -c "$(grep runuser installed)"
echo num.partitions=3 >>debian/etc/tidemark/node.properties
start_unit
await_log debian 'TIDEMARK READY'
prints acknowledged inside debian 1000 tidemark produce t <<<before

prints 'keeps its version' inside debian 0 dpkg --install /tmp/next.deb
prints acknowledged inside debian 1000 tidemark produce t <<<during
signal TERM debian
[[ $STATUS -eq $(unit SuccessExitStatus) ]] || fail "SIGTERM gave the status $STATUS"
start_unit
await_log debian 'TIDEMARK READY'
prints 'before.during' inside debian 1000 sh -c 'tidemark consume t --until end | sort'
prints '3 partitions' inside debian 1000 tidemark topic create u
signal TERM debian

prints 'are kept' inside debian 0 dpkg --purge tidemark
prints '^$' find debian/usr debian/etc -name '*tidemark*'
prints before grep -rao before debian/var/lib/tidemark/data
