"""Celery, with Redis as its broker and for its results: python3 celery_jobs.py JOBS PORT PORT

The ports are the client ports of two nodes that stay up. The program prints its lines as bull.js does. Each node has
workers in processes of their own, which Celery's command starts.
"""
import json
import os
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor

from celery import Celery, chord, group

PATIENCE = 480
WORKERS = 6
SQUARES = 10
port = sys.argv[2] if __name__ == '__main__' else os.environ['PORT']
redis = f'redis://127.0.0.1:{port}/0'
app = Celery('celery_jobs', broker=redis, backend=redis)
app.conf.update(broker_connection_retry_on_startup=True, task_acks_late=True, worker_hijack_root_logger=False)


@app.task(ignore_result=True)
def note(number):
    """Notes each run in a file, which all processes share."""
    with open(os.environ['RUNS'], 'a') as runs:
        runs.write(f'{number}\n')


@app.task
def square(number):
    return number * number


@app.task
def total(numbers):
    return sum(numbers)


@app.task(bind=True, max_retries=3)
def second_attempt(self):
    if self.request.retries == 0:
        raise self.retry(countdown=0.1)
    return self.request.retries


def with_results():
    """Jobs at once, one after all of a group, one that repeats itself, and one for later."""
    results = {
        'squares': group(square.s(number) for number in range(SQUARES)).apply_async(),
        'total': chord((square.s(number) for number in range(SQUARES)), total.s()).apply_async(),
        'retries': second_attempt.delay(),
        'later': square.apply_async((7,), countdown=1),
    }
    return {name: result.get(timeout=PATIENCE) for name, result in results.items()}


def start_worker(name, port, runs):
    return subprocess.Popen(
        [sys.executable, '-W', 'ignore', '-m', 'celery', '--quiet', '--app', 'celery_jobs', 'worker',
         '--pool', 'solo', '--hostname', name, '--without-gossip', '--loglevel', 'ERROR'],
        env={**os.environ, 'PORT': port, 'RUNS': runs, 'PYTHONDONTWRITEBYTECODE': '1'},
        cwd=os.path.dirname(os.path.abspath(__file__)), stdout=sys.stderr)


def push(first, end):
    with ThreadPoolExecutor(8) as threads:
        list(threads.map(note.delay, range(first, end)))


def await_jobs(runs, count, workers):
    deadline = time.monotonic() + PATIENCE
    while True:
        runs.seek(0)
        numbers = runs.read().split()
        if len(set(numbers)) >= count:
            return {'jobs': len(set(numbers)), 'runs': len(numbers)}
        if time.monotonic() > deadline or any(worker.poll() is not None for worker in workers):
            raise RuntimeError(f'a worker has ended, or the time is over: {len(numbers)} of {count} jobs are done')
        time.sleep(0.2)


def main():
    jobs = int(sys.argv[1])
    with tempfile.NamedTemporaryFile('r') as runs:
        workers = [start_worker(f'w{i}', sys.argv[2 + i % 2], runs.name) for i in range(WORKERS)]
        try:
            push(0, jobs // 5)
            await_jobs(runs, jobs // 5, workers)
            print('half', flush=True)
            sys.stdin.readline()
            push(jobs // 5, jobs // 5 + 200)
            print('busy', flush=True)
            push(jobs // 5 + 200, jobs)
            print(json.dumps({**await_jobs(runs, jobs, workers), **with_results()}), flush=True)
        finally:
            for worker in workers:
                worker.kill()


if __name__ == '__main__':
    main()
