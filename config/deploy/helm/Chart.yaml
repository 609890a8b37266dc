apiVersion: v2
name: muster
description: A Kafka group coordinator composed from plugins
type: application
version: 0.5.0
appVersion: "0.5.0"
kubeVersion: ">=1.27.0-0"
