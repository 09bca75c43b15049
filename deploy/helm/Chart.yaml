apiVersion: v2
name: torc
description: A leaderless, durable key-value store that every Redis client can talk to.
version: 0.7.0-SNAPSHOT
appVersion: 0.7.0-SNAPSHOT
