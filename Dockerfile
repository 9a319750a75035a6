# An image that takes the variables of Kafka's image (docs/operating/containers.md). To build it:
#
#     scripts/dist.sh --runtime --out target/image.tar.gz && docker build -t tidemark .
FROM debian:12-slim
# Health checks of compose files call nc and wget, which Kafka's image has.
RUN apt-get update && apt-get install -y --no-install-recommends netcat-openbsd wget && rm -r /var/lib/apt/lists/*
ADD target/image.tar.gz /opt/
RUN bash /opt/tidemark-*/bin/image.sh
ENV LANG=C.UTF-8 LOG_DIR=/tmp/tidemark
USER 1000
EXPOSE 9092 13092
VOLUME /var/lib/kafka/data
# No ENTRYPOINT: compose files and Testcontainers replace the command, as they do with Kafka's image.
CMD ["/etc/kafka/docker/run"]
