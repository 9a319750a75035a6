# Prepares the image of the Dockerfile around the unpacked package: the user, and the folders and commands of Kafka's image.
# shellcheck shell=bash
set -euo pipefail

[[ $(id -u) -eq 0 && ! -e /opt/kafka ]] || { echo "image.sh is a step of the Dockerfile, and needs a new system" >&2; exit 1; }
bin=$(cd "$(dirname "$0")" && pwd)
ln -s "${bin%/*}" /opt/tidemark
ln -s "$bin/tidemark" /usr/local/bin/tidemark
useradd --uid 1000 --user-group --create-home appuser
# The group root is for platforms that run a container as any user of that group.
install -d -o appuser -g root -m 775 /var/lib/kafka /etc/kafka/secrets /mnt/shared/config
# A new volume gets the owner of its mount point, and compose files for Bitnami's image mount one of these.
install -d -o appuser -g root -m 775 /bitnami /bitnami/kafka
install -d -o appuser -g root -m 770 /var/lib/kafka/data /bitnami/kafka/data
mkdir -p /opt/kafka/bin /etc/kafka/docker

# Writes the program $1, which runs tidemark with the words $2 and its own arguments.
forward() {
  printf '#!/bin/sh\nexec /usr/local/bin/tidemark %s "$@"\n' "$2" >"$1"
  chmod 755 "$1"
}

forward /etc/kafka/docker/run 'start --from-env'
forward /opt/kafka/bin/kafka-server-start.sh start
forward /opt/kafka/bin/kafka-storage.sh ''
for tool in $(tidemark completion words kafka ''); do
  forward "/opt/kafka/bin/kafka-$tool.sh" "kafka $tool"
  # Health checks written for the images of Bitnami and Confluent call the tools by these names.
  ln -s "/opt/kafka/bin/kafka-$tool.sh" /usr/local/bin/
  ln -s "/opt/kafka/bin/kafka-$tool.sh" "/usr/local/bin/kafka-$tool"
done
tidemark cache
rm -rf /tmp/hsperfdata_root
