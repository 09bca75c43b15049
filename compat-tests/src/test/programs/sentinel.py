"""redis-py through Sentinel, as sentinel.js: python3 sentinel.py PORT..."""
import sys

import redis

master = redis.Sentinel([('127.0.0.1', int(port)) for port in sys.argv[1:]]).master_for('mymaster')
for _ in sys.stdin:
    try:
        print(master.info('server')['tcp_port'], flush=True)
    except redis.RedisError:
        print(0, flush=True)
