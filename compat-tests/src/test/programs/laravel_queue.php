<?php
// The queue of Laravel, from Debian's packages of its components: php laravel_queue.php JOBS PORT PORT
// The ports are the client ports of two nodes that stay up. The program prints its lines as bull.js does.
error_reporting(E_ALL & ~E_DEPRECATED);

require 'Illuminate/Queue/autoload.php';
require 'Illuminate/Redis/autoload.php';
require 'Illuminate/Events/autoload.php';

use Illuminate\Container\Container;
use Illuminate\Contracts\Debug\ExceptionHandler;
use Illuminate\Events\Dispatcher;
use Illuminate\Queue\Capsule\Manager;
use Illuminate\Queue\Worker;
use Illuminate\Queue\WorkerOptions;
use Illuminate\Redis\RedisManager;

const WORKERS = 16;
define('JOBS', (int) $argv[1]);
const FAILING = [1, JOBS / 5 + 1];
const LARGE = JOBS - 100;
const PATIENCE = 480;

/** Notes each run in a file, which all processes read. */
class Greeting
{
    public function fire($job, array $data): void
    {
        file_put_contents($data['runs'], $data['number'] . "\n", FILE_APPEND | LOCK_EX);
        if (in_array($data['number'], FAILING) && $job->attempts() === 1) {
            throw new RuntimeException('the first attempt fails, as it should');
        }
        $job->delete();
    }
}

/** Prints what is no expected failure. */
class Reports implements ExceptionHandler
{
    public function report(Throwable $e)
    {
        if (!str_contains($e->getMessage(), 'as it should')) {
            fwrite(STDERR, "$e\n");
        }
    }

    public function shouldReport(Throwable $e)
    {
        return true;
    }

    public function render($request, Throwable $e)
    {
    }

    public function renderForConsole($output, Throwable $e)
    {
    }
}

function queue(string $port): Manager
{
    $container = new Container();
    $container->instance('redis', new RedisManager(null, 'phpredis', [
        'default' => ['host' => '127.0.0.1', 'port' => (int) $port, 'database' => 0, 'read_write_timeout' => 30],
    ]));
    $container->instance('events', new Dispatcher($container));
    $queue = new Manager($container);
    $queue->addConnection(['driver' => 'redis', 'queue' => 'job:laravel', 'retry_after' => PATIENCE, 'block_for' => 1]);
    return $queue;
}

function work(string $port): void
{
    $queue = queue($port);
    $worker = new Worker($queue->getQueueManager(), $queue->getContainer()['events'], new Reports(), fn () => false);
    $options = new WorkerOptions('default', 0, 128, 60, 0, 5);
    while (true) {
        $worker->runNextJob('default', 'job:laravel', $options);
    }
}

/** Pushes in pipelines, as bulk() does. Jobs with a time are due at that time, all at once. */
function push(Manager $queue, string $runs, int $first, int $end, ?DateTimeInterface $time = null): void
{
    $jobs = $queue->getConnection();
    foreach (array_chunk(range($first, $end - 1), 100) as $numbers) {
        $jobs->getConnection()->pipeline(function () use ($jobs, $runs, $numbers, $time) {
            foreach ($numbers as $number) {
                $job = ['runs' => $runs, 'number' => $number, 'text' => str_repeat('x', $number === LARGE ? 70_000 : 10)];
                if ($time === null) {
                    $jobs->push(Greeting::class, $job);
                } else {
                    $jobs->later($time, Greeting::class, $job);
                }
            }
        });
    }
}

/** Waits until the queue is empty. Returns how many jobs have run, and which ones more than once. */
function finish(Manager $queue, string $runs): array
{
    $deadline = hrtime(true) + PATIENCE * 1_000_000_000;
    while (($left = $queue->getConnection()->size()) > 0) {
        if (hrtime(true) > $deadline) {
            throw new RuntimeException("$left jobs are not done within " . PATIENCE . ' s');
        }
        usleep(200_000);
    }
    $times = array_count_values(file($runs, FILE_IGNORE_NEW_LINES));
    ksort($times);
    return ['jobs' => count($times), 'repeated' => array_keys(array_filter($times, fn ($count) => $count > 1))];
}

$runs = tempnam(sys_get_temp_dir(), 'laravel');
$workers = [];
for ($worker = 0; $worker < WORKERS; $worker++) {
    $process = pcntl_fork();
    if ($process === 0) {
        work($argv[2 + $worker % 2]);
    }
    $workers[] = $process;
}
try {
    $queue = queue($argv[2]);
    push($queue, $runs, 0, JOBS / 5);
    finish($queue, $runs);
    echo "half\n";
    fgets(STDIN);
    push($queue, $runs, JOBS / 5, JOBS / 5 + 200);
    echo "busy\n";
    push($queue, $runs, JOBS / 5 + 200, JOBS / 5 + 400, new DateTimeImmutable('+3 seconds'));
    push($queue, $runs, JOBS / 5 + 400, JOBS);
    echo json_encode(finish($queue, $runs)), "\n";
} finally {
    foreach ($workers as $process) {
        posix_kill($process, SIGKILL);
    }
    unlink($runs);
}
