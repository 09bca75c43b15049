"""Celery, for failover.js: python3 celery_queue.py worker|producer"""
import itertools
import os
import sys
import time

from celery import Celery

app = Celery('queue', broker=';'.join(f'sentinel://127.0.0.1:{port}' for port in os.environ['SENTINELS'].split(',')))
app.conf.update(task_acks_late=True, broker_transport_options={
    'master_name': 'mymaster', 'socket_timeout': 2, 'health_check_interval': 1,
    'sentinel_kwargs': {'socket_timeout': 1}})


@app.task(name='numbered')
def numbered(job):
    os.write(1, b'ran %d\n' % job)


if sys.argv[1] == 'worker':
    app.worker_main(['worker', '--pool', 'solo', '--without-gossip', '--without-mingle', '--loglevel', 'ERROR'])
for job in itertools.takewhile(lambda _: not os.path.exists(os.environ['STOP']), itertools.count()):
    time.sleep(0.02)
    try:
        numbered.delay(job)
        print('added', job, flush=True)
    except Exception as refused:
        print(refused, file=sys.stderr)
