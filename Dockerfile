# An image that takes the variables of Kafka's image (docs/operating/containers.md). Either line builds it:
#
#     scripts/dist.sh --image
#     scripts/dist.sh --runtime --out target/image.tar.gz && docker build -t tidemark .
FROM docker.io/library/debian:12-slim
# Health checks of compose files call nc and wget, which Kafka's image has. A base that has them needs no network.
RUN command -v nc && command -v wget \
  || { apt-get update && apt-get install -y --no-install-recommends netcat-openbsd wget && rm -r /var/lib/apt/lists/*; }
ADD target/image.tar.gz /opt/
RUN bash /opt/tidemark-*/bin/image.sh
ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LANG=C.UTF-8 LOG_DIR=/tmp/tidemark
USER 1000
EXPOSE 9092 13092
VOLUME /var/lib/kafka/data
# No ENTRYPOINT: compose files and Testcontainers replace the command, as they do with Kafka's image.
CMD ["/etc/kafka/docker/run"]
