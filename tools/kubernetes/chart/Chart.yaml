apiVersion: v2
name: gossamer
description: Valkey-compatible clusters of gossamer-server
type: application
version: 0.6.0
# The default tag of the image, made by tools/kubernetes/image.
appVersion: 0.6.0
kubeVersion: ">=1.31.0-0"
