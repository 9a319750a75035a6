apiVersion: v2
name: tidemark
description: A replicated log that speaks the Kafka protocol
version: 0.6.0-SNAPSHOT
appVersion: 0.6.0-SNAPSHOT
# Pods have the label with their index since 1.28.
kubeVersion: ">=1.28.0-0"
