"""RQ with a multiple of 500 jobs: python3 rq_jobs.py JOBS PORT PORT

The ports are the client ports of two nodes that stay up. The program prints its lines as bull.js does. Each node has
workers in processes of their own. RQ keeps the results of a job in a stream.
"""
import json
import multiprocessing
import sys
import tempfile
import time

from redis import Redis
from rq import Queue, Retry, SimpleWorker, get_current_job

PATIENCE = 480
WORKERS = 8
BATCH = 100


def note(runs, number):
    """Notes each run in a file, which all processes share."""
    with open(runs, 'a') as lines:
        lines.write(f'{number}\n')
    return number


def second_attempt():
    if get_current_job().retries_left > 0:
        raise RuntimeError('the first attempt fails, as it should')
    return 'second'


def work(port):
    sys.stdout = sys.stderr
    SimpleWorker(['notes'], connection=Redis(port=port)).work(logging_level='CRITICAL')


def push(queue, runs, first, end):
    """Returns the last job. Only the results of the last job of each batch are kept."""
    for batch in range(first, end, BATCH):
        jobs = queue.enqueue_many([
            Queue.prepare_data('rq_jobs.note', (runs.name, number), result_ttl=900 * (number == batch + BATCH - 1))
            for number in range(batch, batch + BATCH)])
    return jobs[-1]


def until(condition, workers):
    deadline = time.monotonic() + PATIENCE
    while not condition():
        if time.monotonic() > deadline or not all(worker.is_alive() for worker in workers):
            raise RuntimeError('a worker has ended, or the time is over')
        time.sleep(0.2)


def noted(runs):
    runs.seek(0)
    return runs.read().split()


def main():
    jobs, *ports = (int(word) for word in sys.argv[1:])
    workers = [multiprocessing.Process(target=work, args=(ports[i % 2],)) for i in range(WORKERS)]
    queue = Queue('notes', connection=Redis(port=ports[0]))
    with tempfile.NamedTemporaryFile('r') as runs:
        try:
            for worker in workers:
                worker.start()
            push(queue, runs, 0, jobs // 5)
            until(lambda: len(noted(runs)) >= jobs // 5, workers)
            print('half', flush=True)
            sys.stdin.readline()
            push(queue, runs, jobs // 5, jobs // 5 + 200)
            print('busy', flush=True)
            last = push(queue, runs, jobs // 5 + 200, jobs)
            repeated = queue.enqueue('rq_jobs.second_attempt', retry=Retry(max=1))
            until(lambda: len(set(noted(runs))) == jobs and last.is_finished and repeated.is_finished, workers)
            print(json.dumps({'jobs': len(set(noted(runs))), 'runs': len(noted(runs)),
                              'results': [job.latest_result().return_value for job in (last, repeated)]}), flush=True)
        finally:
            for worker in workers:
                worker.kill()


if __name__ == '__main__':
    sys.dont_write_bytecode = True
    main()
