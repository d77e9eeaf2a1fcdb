apiVersion: v2
name: cilium
description: Stands in for Cilium in a rehearsal. It moves no packet.
type: application
version: 0.0.0-standin
appVersion: 0.0.0-standin
