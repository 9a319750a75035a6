# Does a user's main job with the tarball $1, in the current folder and without Maven. $2 is an inventory on free ports.
# shellcheck shell=bash
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=checks.sh
source "$(dirname "$0")/checks.sh"

mkdir 'my tidemark' path
tar -xzf "$1" -C 'my tidemark' --strip-components=1
cp "$2" 'my tidemark/config/local-3x3.conf'
ln -s "$PWD/my tidemark/bin/tidemark" path/tidemark
ln -s /bin/false path/mvn
ln -s /bin/false path/java
export PATH=$PWD/path:$PATH XDG_STATE_HOME="$PWD/my state"
unset JAVA_HOME
trap 'tidemark cluster down' EXIT

prints 'my tidemark/runtime' tidemark version
prints 'a command loads$' tidemark cache
prints 'tidemark cluster down' tidemark quickstart --keep
prints '6 partitions, 3 replicas' tidemark topic create orders -p 6
for codec in gzip snappy lz4 zstd; do
  prints '1 record acknowledged' env LANG=xx_XX.UTF-8 tidemark produce orders -k größe -z "$codec" <<<"$codec"
done
prints 'größe:gzip.*größe:zstd$' tidemark consume orders --from -10m --until end -K :
prints 'broker [123] lost' tidemark metadata why quickstart 0
prints orders tidemark log inspect orders
prints Completed tidemark kafka configs --alter --entity-type broker-loggers --entity-name 1 --add-config io.tidemark=WARN
prints 'count: 1' tidemark kafka dump-log --files "$(find . -path '*broker-1/orders-*' -name '*.log' -size +0)"
prints 'orders,0,0' tidemark kafka consumer-groups --group g --topic orders --reset-offsets --to-earliest --export --dry-run
for tool in $(tidemark completion words kafka ''); do
  prints '[Uu]sage|Option' sh -c "tidemark kafka $tool --help; :"
done
prints '^orders$' fish -c 'tidemark completion fish | source; complete -C "tidemark consume or"'
# shellcheck disable=SC2016
prints '^orders$' zsh -c 'autoload compinit; compinit -D -u; source <(tidemark completion zsh)
  compadd() { print -l ${(P)2}; }; words=(tidemark consume or) CURRENT=3; $_comps[tidemark]'

prints stopped tidemark cluster down
prints 'the cluster is secured' tidemark cluster secure
prints zstd tidemark consume orders --until end
prints orders tidemark kafka topics --list
prints healthy tidemark cluster wait-healthy
prints healthy tidemark cluster health --node-file 'my state/tidemark/data/local-3x3/config/node-1.properties'
prints '^$' cat 'my state'/tidemark/data/local-3x3/logs/node-*/stderr.log
prints stopped tidemark cluster down
prints leader-killed tidemark drill run leader-killed
