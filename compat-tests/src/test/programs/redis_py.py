"""Uses a cluster as an application does: redis_py.py NODES PREFIX COUNT.

Each node is HOST:PORT. The last line is a summary in JSON.
REDIS_USER and REDIS_PASSWORD are the user, if there is one. REDIS_CA is the file with the authority for TLS.
"""
import json
import os
import sys

from redis.cluster import ClusterNode, RedisCluster


def main(addresses, prefix, count):
    nodes = [ClusterNode(host, int(port)) for host, port in (address.split(":") for address in addresses.split(","))]
    authority = os.environ.get("REDIS_CA")
    tls = {"ssl": True, "ssl_ca_certs": authority} if authority else {}
    cluster = RedisCluster(startup_nodes=nodes, socket_connect_timeout=2, username=os.environ.get("REDIS_USER"),
                           password=os.environ.get("REDIS_PASSWORD"), **tls)
    failed = []
    for key in (f"{prefix}:{i}" for i in range(int(count))):
        try:
            cluster.set(key, f"value of {key}")
            if cluster.get(key) != f"value of {key}".encode():
                failed.append(f"{key} wrong value")
        except Exception as error:
            failed.append(f"{key} {error!r}")

    size = cluster.dbsize(target_nodes=RedisCluster.PRIMARIES)
    scanned = list(cluster.scan_iter(match=f"{prefix}:*", count=50, target_nodes=RedisCluster.PRIMARIES))
    for key in scanned:
        cluster.delete(key)
    print(json.dumps({"failed": failed, "size": size, "different": len(set(scanned))}))


main(*sys.argv[1:])
