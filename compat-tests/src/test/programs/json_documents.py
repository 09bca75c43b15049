"""Uses JSON documents with redis-py: json_documents.py CLIENT-PORT CLUSTER-PORT."""
import sys

from redis import Redis
from redis.cluster import RedisCluster


def use(json, key):
    assert json.set(key, "$", {"name": "Zoë", "n": 1, "tags": ["a"]})
    assert json.numincrby(key, "$.n", 1.5) == [2.5]
    assert json.arrappend(key, ".tags", "b") == 2
    assert json.objkeys(key) == ["name", "n", "tags"]
    assert json.get(key) == {"name": "Zoë", "n": 2.5, "tags": ["a", "b"]}
    assert json.get(key, '$.tags[?(@!="a")]') == ["b"]
    assert json.delete(key) == 1


port, cluster_port = map(int, sys.argv[1:])
for client in (Redis("127.0.0.1", port, decode_responses=True),
               RedisCluster("127.0.0.1", cluster_port, decode_responses=True)):
    for i in range(8):
        use(client.json(), f"python:{i}")
print("passed")
