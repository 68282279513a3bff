apiVersion: v2
name: parley
description: A pool of parley, the persistent-chat server for organisations that must prove what was said
version: 0.8.0
appVersion: 0.8.0
kubeVersion: ">=1.31.0-0"
