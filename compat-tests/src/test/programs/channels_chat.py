"""Django's channels, from the package channels_redis, at their usual job: python3 channels_chat.py PORT PORT

The ports are the client ports of two nodes that stay up. Each has a server. The program ends each half as jobs.js does.
"""
import asyncio
import json
import sys

from channels_redis.core import RedisChannelLayer

BROWSERS = 3
TEXTS = 5
PATIENCE = 120


async def chat(name, servers):
    """The browsers of all servers are in a room. Each server sends texts to the room, then a job to a shared worker."""
    browsers = [(server, await server.new_channel()) for server in servers for _ in range(BROWSERS)]
    for server, channel in browsers:
        await server.group_add(f'room-{name}', channel)
    gone, left = browsers[0]
    await gone.group_discard(f'room-{name}', left)

    for number in range(TEXTS):
        for sender, server in enumerate(servers):
            await server.group_send(f'room-{name}', {'type': 'text', 'text': f'{sender} {number}'})
            await server.send(f'worker-{name}', {'type': 'job', 'number': TEXTS * sender + number})

    async def read(server, channel):
        return sorted([(await server.receive(channel))['text'] for _ in range(TEXTS * len(servers))])

    async def work(server):
        """The workers alternate. channels_redis puts a job back that another worker has in flight, also with Redis."""
        number = (await server.receive(f'worker-{name}'))['number']
        await asyncio.gather(*server.receive_cleaners)
        return number

    expected = sorted(f'{sender} {number}' for sender in range(len(servers)) for number in range(TEXTS))
    read_texts = await asyncio.gather(*(read(*browser) for browser in browsers[1:]))
    jobs = [await work(server) for _ in range(TEXTS) for server in servers]
    # A text to the browser that has left the room must be the first one that it receives.
    await servers[-1].send(left, {'type': 'text', 'text': 'alone'})
    return {
        'complete': sum(texts == expected for texts in read_texts), 'jobs': sorted(jobs),
        'left': (await gone.receive(left))['text'],
    }


async def main():
    servers = [RedisChannelLayer(hosts=[f'redis://127.0.0.1:{port}/0'], prefix='job:channels') for port in sys.argv[1:]]
    first = await asyncio.wait_for(chat('first', servers), PATIENCE)
    print('half', flush=True)
    await asyncio.to_thread(sys.stdin.readline)
    second = await asyncio.wait_for(chat('second', servers), PATIENCE)
    print(json.dumps({'first': first, 'second': second}), flush=True)


asyncio.run(main())
