apiVersion: v2
name: room-ledger
description: An event-sourced record of live-streaming rooms on Tencent Cloud's Live engine.
type: application
version: 0.16.0
appVersion: 0.16.0
