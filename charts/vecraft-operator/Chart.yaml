apiVersion: v2
name: vecraft-operator
description: The operator that makes clusters of Vecraft out of resources
type: application
version: 0.7.0
appVersion: 0.7.0
kubeVersion: ">=1.31.0-0"
