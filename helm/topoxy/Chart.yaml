apiVersion: v2
name: topoxy
description: A Kafka proxy that adds topology descriptions (KIP-1331), and monitors Streams applications
type: application
version: 0.10.0
appVersion: 0.10.0
kubeVersion: ">=1.25.0-0"
keywords: [kafka, kafka-streams, proxy, kip-1331]
