apiVersion: v2
name: tidemark
description: A replicated log that speaks the Kafka protocol
version: 0.5.0
appVersion: 0.5.0
# Pods have the label with their index since 1.28.
kubeVersion: ">=1.28.0-0"
