"""Celery, for failover.js: python3 celery_queue.py worker|producer"""
import itertools
import os
import sys
import time

from celery import Celery, bootsteps

app = Celery('queue', broker=';'.join(f'sentinel://127.0.0.1:{port}' for port in os.environ['SENTINELS'].split(',')))
app.conf.update(task_acks_late=True, broker_transport_options={
    'master_name': 'mymaster', 'socket_timeout': 2, 'sentinel_kwargs': {'socket_timeout': 1, 'retry': None}})


class Ping(bootsteps.StartStopStep):
    """A worker that waits in BRPOP has no time-out. The error of this PING makes it connect again."""
    requires = ['celery.worker.consumer.tasks:Tasks']

    def start(self, consumer):
        self.timer = consumer.timer.call_repeatedly(1, self.ping, [consumer.connection.default_channel])

    def ping(self, channel):
        with channel.conn_or_acquire() as client:
            client.ping()

    def stop(self, consumer):
        self.timer.cancel()


app.steps['consumer'].add(Ping)


@app.task(name='numbered')
def numbered(job):
    os.write(1, b'ran %d\n' % job)


if sys.argv[1] == 'worker':
    app.worker_main(['worker', '--pool', 'solo', '--without-gossip', '--without-mingle',
                     '--without-heartbeat', '-l', 'ERROR'])
    sys.exit('the worker has ended')
for job in itertools.takewhile(lambda _: not os.path.exists(os.environ['STOP']), itertools.count()):
    time.sleep(0.02)
    try:
        numbered.delay(job)
        print('added', job, flush=True)
    except Exception as refused:
        print(refused, file=sys.stderr)
